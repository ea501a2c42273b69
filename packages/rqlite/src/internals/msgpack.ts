/** MessagePack as hashicorp/raft uses it, on disk and on the wire. */
import { Decoder, encode } from '@msgpack/msgpack'

/** A struct of Go. Texts are bytes, because Go's encoder writes both alike. They share the memory of the input. */
export type Packed = Readonly<Record<string, unknown>>

const DECODER = new Decoder({ rawStrings: true })

/** @throws Error when the bytes are not one value */
export const unpack = (bytes: Buffer): Packed => DECODER.decode(bytes) as Packed

/** The values that follow each other in the bytes. @throws RangeError if the last one is incomplete */
export const unpackAll = (bytes: Buffer): readonly unknown[] => [...DECODER.decodeMulti(bytes)]

/** Go's decoder takes bytes for a text, too. */
export const pack = (value: Packed): Buffer => Buffer.from(encode(value))
