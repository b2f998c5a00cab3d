// Package ais holds the nouns of an object cluster: identifiers, names, version stamps, object
// attributes, the requests that a store answers, and the closed set of error kinds.
//
// It imports nothing but the standard library, starts nothing, and keeps no state.
// Everything above speaks in these types, so that a bucket id cannot be passed where a volume id
// is meant, and an error means the same on a disk, on the wire and in a client's reply.
//
// The four ideas of the system, and where they live:
//
//	cluster map   which nodes there are                       package cmap
//	slot          one of 65,536 parts of the key space        Slot, below
//	volume        an append-only file that packs records      package mountpath/volume
//	xaction       a job that outlives its request             package xact
//
// A write goes: proxy (routing, S3 or REST) → target (slot, replicas, stamp) → mountpath (record,
// sync, index) and back. Package ais/node puts them together.
package ais
