package target

import (
	"strings"

	"github.com/ais/ais"
)

// need says what a look must resolve besides the newest version and the null version, which it always does.
type need struct {
	all bool // every record of the name

	// If anchored is set: the version at, and the next below of the older ones. The anchor of the null version is its place
	// among the others. Otherwise below counts from the newest version.
	anchored bool
	at       ais.VersionID
	below    int
	// neighbors adds what package retain asks of the anchor: its successor, and whether a delete marker hides anything.
	neighbors bool

	uploads bool
	upload  ais.WriteID // zero: all that are open
}

// needVersion is the need of a read. v is as in Open.
func needVersion(v *ais.VersionID) need {
	switch {
	case v == nil:
		return need{}
	case !ais.CutOf(v).IsZero():
		return need{anchored: true, at: *v, below: 1}
	}
	return need{anchored: true, at: *v}
}

func needUpload(id ais.WriteID) need { return need{uploads: true, upload: id} }

// needListed is what a page of a listing needs of a name. r is nil in a listing of uploads.
func needListed(r *ais.ListRequest, name string) need {
	switch {
	case r == nil:
		return need{uploads: true}
	case r.Tags != nil && r.Tags.OfArchive():
		return need{all: true}
	case !r.At.IsZero():
		return needVersion(r.At.Version())
	case !r.Versions, r.Delimiter != "" && strings.Contains(strings.TrimPrefix(name, r.Prefix), r.Delimiter):
		return need{}
	case name == r.After && r.AfterVersion != nil:
		return need{anchored: true, at: *r.AfterVersion, below: r.Limit + 1} // one more shows that the listing goes on
	}
	return need{below: r.Limit}
}
