// Package restwire has the paths, headers and limits that the server and the client of the REST API share.
// The types of the bodies are in api/client.
package restwire
