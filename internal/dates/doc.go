// Package dates reads the date forms that S3 clients send.
package dates
