// Package removebucket is the job that deletes a bucket with all its versions and uploads.
//
// A round has two passes. The first counts the contents and authorizes every delete, so that a Deny leaves the bucket
// as it was. The second authorizes each page again and deletes it. If clients have written meanwhile, the bucket is
// not empty and another round follows. The checkpoint holds the round, the pass and the position in the listing.
package removebucket
