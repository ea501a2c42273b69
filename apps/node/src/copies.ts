import { Socket } from 'node:net'
import { serveCopies } from '@dbcluster/copies'
import { ignoreHangUp } from './ignore-hang-up.js'

ignoreHangUp()

/** The program that makes one copy of a database for a node, which runs it and speaks to it by file descriptor 3. */
serveCopies(new Socket({ fd: 3, readable: true, writable: true }))
