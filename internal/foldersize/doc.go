// Package foldersize adds up the objects below a prefix by folder.
//
// Each target sums the keys of which it is the home, so only the sums cross the network. The work of one request is
// bounded: a Page covers a range of keys, and the client adds up the pages.
package foldersize
