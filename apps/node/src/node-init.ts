import type { NodeConfig, SharedSettings } from '@dbcluster/config'
import type { DbClusterError, Logger } from '@dbcluster/protocol'

/** What a node is made of. */
export interface NodeInit {
  readonly config: NodeConfig
  /** What the machines get that this node invites. */
  readonly sharedSettings: SharedSettings
  readonly logger: Logger
  /** `PATH`, in which an rqlited is looked for. */
  readonly pathEnv: string | undefined
  readonly production: boolean
  /** Whether sleeping databases take writes. That is unfinished, so only tests and benchmarks choose another mode than `off`. */
  readonly sharedLog: { readonly mode: 'off' | 'on' | 'always'; readonly keptBytes?: number | undefined }
  /** Absolute paths of the programs that a node runs beside itself. */
  readonly programs: {
    /** Starts rqlited processes. */
    readonly spawner: string
    /** Reads databases. */
    readonly reader: string
    /** Makes copies of databases. */
    readonly copies: string
    /** Serves the HTTP API. */
    readonly serve: string
  }
  /** This node can do nothing more, and should be restarted. */
  readonly onFatal: (error: DbClusterError) => void
  /** The machine was set back to an older copy of its disk. Stopped, and started again after `forgetMetadata`, this node is a new one. */
  readonly onDiskIsOld: () => void
}
