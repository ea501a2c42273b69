import { describeSpecialWords } from './suites/special-words.js'

describeSpecialWords(8)
