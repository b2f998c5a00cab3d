// Package ec is the job that erasure-codes objects.
package ec
