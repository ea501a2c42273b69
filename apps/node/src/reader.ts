import { Socket } from 'node:net'
import { serveReader } from '@dbcluster/reader'
import { ignoreHangUp } from './ignore-hang-up.js'

ignoreHangUp()

/** The program that reads databases for a node, which runs it and speaks to it by file descriptor 3. */
serveReader(new Socket({ fd: 3, readable: true, writable: true }))
