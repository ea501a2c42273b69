import { Socket } from 'node:net'
import { serve } from '@dbcluster/serving'
import { ignoreHangUp } from './ignore-hang-up.js'

ignoreHangUp()

/** The program that serves the HTTP API for a node, which runs it and speaks to it by file descriptor 4. */
serve(new Socket({ fd: 4, readable: true, writable: true }), () => process.exit(0))
