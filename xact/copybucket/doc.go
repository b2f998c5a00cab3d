// Package copybucket is the job that copies objects to another bucket.
package copybucket
