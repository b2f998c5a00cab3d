package replicamark

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
)

// Name is that of the user metadata with the mark, and of the Cache-Control directive that has it where there is no room.
const Name = "ais-replica"

// Agent is the User-Agent of the uploads of copies.
const Agent = "ais-replication"

// Mark tells what a copy was made of. The zero value is no mark.
type Mark struct {
	Source  string    // identifies the bucket
	Created ais.Stamp // of the version
	Content string    // digest of its ETag, size and headers
	Size    int64     // -1 in the marks of release 0.6.0 and earlier
	Via     []string  // the buckets through which the object has come to Source, the first one first
	ETag    string    // that the upload has at a store that follows S3
	Key     string    // digest of its key
}

// sizePrefix tells the fourth field from the digest that earlier releases have there.
const sizePrefix = "~"

func (m Mark) String() string {
	sizeAndVia := append([]string{sizePrefix + strconv.FormatInt(m.Size, 10)}, m.Via...)
	return fmt.Sprintf("%s.%x.%s.%s.%s.%s", m.Source, m.Created[:], m.Content, strings.Join(sizeAndVia, "_"), m.ETag, m.Key)
}

// Parse returns the zero Mark for any other text.
func Parse(text string) Mark {
	f := strings.Split(text, ".")
	if len(f) != 6 {
		return Mark{}
	}
	created, err := hex.DecodeString(f[1])
	if err != nil || len(created) != len(ais.Stamp{}) {
		return Mark{}
	}
	m := Mark{Source: f[0], Created: ais.Stamp(created), Content: f[2], Size: -1, ETag: f[4], Key: f[5]}
	rest, sized := strings.CutPrefix(f[3], sizePrefix)
	if !sized {
		return m
	}
	sizeAndVia := strings.Split(rest, "_")
	m.Via = sizeAndVia[1:]
	if m.Size, err = strconv.ParseInt(sizeAndVia[0], 10, 64); err != nil {
		return Mark{}
	}
	return m
}

// AppendTo returns a Cache-Control value with the mark as its last directive. Caches ignore a directive that they do not
// know (RFC 9111, section 5.2.3).
func (m Mark) AppendTo(cacheControl string) string {
	if cacheControl != "" {
		cacheControl += ","
	}
	return cacheControl + Name + "=" + m.String()
}

// Cut undoes AppendTo. It returns any other value unchanged.
func Cut(cacheControl string) (rest string, _ Mark) {
	comma := strings.LastIndexByte(cacheControl, ',')
	text, named := strings.CutPrefix(strings.TrimSpace(cacheControl[comma+1:]), Name+"=")
	if !named {
		return cacheControl, Mark{}
	}
	return cacheControl[:max(comma, 0)], Parse(text)
}

// Of returns the mark of an object.
func Of(a *ais.Attributes) Mark {
	for _, p := range a.User {
		if p.Name == Name {
			return Parse(p.Value)
		}
	}
	_, m := Cut(a.CacheControl)
	return m
}

// Digest hashes values. fmt prints maps in the order of their keys.
func Digest(values ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", values))
	return hex.EncodeToString(sum[:8])
}

// SourceOf returns the Source of a bucket's marks.
func SourceOf(b *ais.Bucket) string { return Digest(fmt.Sprint(uint64(b.ID), b.CreatedUnix)) }

// Onward returns the Via of a copy that bucket b makes of the object with this mark.
func (m Mark) Onward(b *ais.Bucket) []string {
	if m.Source == "" || m.Passed(b) {
		return nil
	}
	return append(slices.Clip(m.Via), m.Source)
}

// Passed reports whether the object has been in a bucket before it came to Source.
func (m Mark) Passed(b *ais.Bucket) bool { return slices.Contains(m.Via, SourceOf(b)) }
