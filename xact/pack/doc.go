// Package pack erasure-codes the objects of a bucket, on all targets at once, for the kinds ec and convert.
package pack
