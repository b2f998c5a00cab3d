// Package client is the Go client of the ais REST API: buckets, objects, users, jobs and cluster administration. It
// depends only on the standard library and builds for Linux, macOS and Windows.
//
//	c, err := client.New(client.Options{Endpoint: "http://127.0.0.1:8080", AccessKey: key, Secret: secret})
//
// Copy, Describe, Tags and Presign use the S3 API of the same endpoint.
//
// The endpoint is any node. The client signs requests with SigV4 and follows redirects to the node that stores an
// object. If it cannot reach that node, it asks the endpoint to forward the request.
//
// Errors are *ais.Error; test them with ais.IsKind. A request that fails with kind Unavailable is sent up to four times
// within five seconds, provided that it has no body or its body is an io.Seeker.
//
// A Client is safe for concurrent use. It sets no time limit on a request: use the context.
//
// The files wire*.go define the bodies of requests and replies, which the server uses too.
package client
