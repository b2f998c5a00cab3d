// Package kv is the part of Pebble that an index uses, as interfaces.
//
// The compiler instantiates every generic type that it can reach from an imported type, also through unexported fields
// and methods. For Pebble's structs that costs seconds in each importing package. A type that other packages use
// therefore holds these interfaces instead.
package kv
