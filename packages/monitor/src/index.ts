export type { Answers, MonitorRequest } from './answers.js'
export { type Gathered, REPORT_PROTOCOL, type ReportKind, Reports, type ReportsComponents } from './reports.js'
export { type DatabaseSource, labelsField, type Page, Selection } from './selection.js'
export { type View, viewOf } from './view.js'
