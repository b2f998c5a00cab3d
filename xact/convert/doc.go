// Package convert is the job that applies a changed bucket policy to the stored objects.
package convert
