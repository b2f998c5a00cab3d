// Package textfile reads text files as editors save them. It is apart from package userinput, which the Go client
// imports, so that the client needs no other module.
package textfile
