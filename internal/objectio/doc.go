// Package objectio reads an open object as a stream of bytes.
package objectio
