// Package syntax reads the text forms of requests: byte ranges, the dates that S3 clients send, and XML documents.
//
// CheckXML refuses what encoding/xml would partly ignore: unknown or repeated elements, text between elements, and
// content after the document. The schema comes from the struct tags of the target type.
package syntax
