// Package postform reads what a browser posts to a bucket: a multipart/form-data document of fields and one file.
//
// It knows neither who may do it nor what the fields mean. It is for two readers: the gateway, which must know the name of
// the object to find its home, and the S3 dialect, which stores the file. Both read the fields alone; the file streams
// from where they end. Fields behind the file are not looked at.
//
//	fields, at most FieldsMax ─▶ Form.Fields     file ─▶ Form.File, up to its boundary     rest: left alone
package postform
