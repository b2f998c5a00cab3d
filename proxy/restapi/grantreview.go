package restapi

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/gate"
)

// remainingMax is how many remaining rights of a group's members are described.
const remainingMax = 10

// grantReview finds where the access of a user differs from what a change of grants suggests.
type grantReview struct {
	asker     *gate.Caller
	seesUsers bool // the asker may learn the policies of users, and the members of groups
	bucket    *ais.Bucket
	grant     api.Grant
}

func newGrantReview(r *http.Request, b *ais.Bucket, g api.Grant) grantReview {
	asker := askedOf(r).caller
	return grantReview{asker: asker, seesUsers: asker.May(gate.ViewUsers) == nil, bucket: b, grant: g}
}

// actions returns, for each right of the grant, the actions that reach objects or their keys. The main one is first.
func (g grantReview) actions() (byRight [][]string) {
	if g.grant.Read {
		byRight = append(byRight, []string{gate.GetObject, "s3:GetObjectVersion", gate.ListBucket, "s3:ListBucketVersions"})
	}
	if g.grant.Write {
		byRight = append(byRight, []string{gate.PutObject, gate.DeleteObject, "s3:DeleteObjectVersion"})
	}
	return byRight
}

// obstacles describes why a new grant has no effect.
func (g grantReview) obstacles(u *access.User) (notes []string) {
	if u.Disabled && g.seesUsers {
		return []string{u.Name + " is disabled"}
	}
	inquiry := gate.Inquiry{Asker: g.asker, User: u}
	for _, actions := range g.actions() {
		if _, v := inquiry.Search(actions[0], g.bucket, g.grant.Prefix); !v.Allowed && len(v.Conditions) == 0 {
			notes = append(notes, fmt.Sprintf("%s is still denied %s: see 'ais policy check'", u.Name, actions[0]))
		}
	}
	return notes
}

// remaining describes one other route for each revoked right.
func (g grantReview) remaining(u *access.User) (notes []string) {
	for _, actions := range g.actions() {
		if note := g.otherRoute(u, actions); note != "" {
			notes = append(notes, note)
		}
	}
	return notes
}

func (g grantReview) otherRoute(u *access.User, actions []string) (note string) {
	inquiry := gate.Inquiry{Asker: g.asker, User: u}
	for _, action := range actions {
		key, v := inquiry.Search(action, g.bucket, g.grant.Prefix)
		if !g.seesUsers && v.Reason.Source == access.ByUserPolicy {
			v.Reason = access.Reason{Source: access.ByUserPolicy}
		}
		if v.Allowed && !g.seesUsers { // the key can hold the values of the user's policy variables
			return fmt.Sprintf("%s still has %s below %s/%s, by %s", u.Name, action, g.bucket.Name, g.grant.Prefix, v.Reason)
		}
		if v.Allowed {
			return fmt.Sprintf("%s still has %s on %s/%s, by %s", u.Name, action, g.bucket.Name, key, v.Reason)
		}
		if note == "" && len(v.Conditions) > 0 {
			note = fmt.Sprintf("%s may still have %s, depending on %s", u.Name, action, v.Conditions[0].Key)
		}
	}
	return note
}

// remainingForMembers is remaining for each member of the grant's group.
func (g grantReview) remainingForMembers(view *control.View, known access.Users) (notes []string) {
	for _, record := range slices.Concat(view.Users(), control.NewResolver(view).ExternalUsers()) {
		if !slices.Contains(record.Groups, g.grant.Group) {
			continue
		}
		if u, ok := known.User(record.ID); ok {
			notes = append(notes, g.remaining(u)...)
		}
		if len(notes) > 0 && !g.seesUsers {
			return []string{"some members of the group may still have access by another route"}
		}
		if len(notes) > remainingMax {
			return append(notes[:remainingMax], "more access of the group's members remains")
		}
	}
	return notes
}
