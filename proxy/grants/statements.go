package grants

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais/internal/policy"
)

// SidPrefix begins the Sid of every statement of a grant.
const SidPrefix = "AisGrant"

const untagAction = "s3:DeleteObjectTagging"

// scope is what the principals of a pair of statements have in common.
type scope struct {
	prefix string
	rights Rights
	untags bool // Write includes s3:DeleteObjectTagging, which release 0.4.0 left out
}

type statement struct {
	Sid       string
	Effect    string
	Principal struct{ AWS []string }
	Action    []string
	Resource  []string
	Condition map[string]map[string]string `json:",omitempty"`
}

// statements returns the pair for a scope, without Sids.
func (s scope) statements(bucket string, principals []string) [2]statement {
	arn := policy.ResourcePrefix + bucket
	pattern := patternOf(s.prefix)
	objects := statement{Effect: "Allow", Action: []string{"s3:GetBucketLocation"}, Resource: []string{arn, arn + "/" + pattern}}
	listing := statement{Effect: "Allow", Resource: []string{arn}}
	objects.Principal.AWS = principals
	listing.Principal.AWS = principals
	if s.prefix != "" {
		listing.Condition = map[string]map[string]string{"StringLike": {"s3:prefix": pattern}}
	}
	if s.rights&Read != 0 {
		objects.Action = append(objects.Action, "s3:GetObject", "s3:GetObjectVersion", "s3:GetObject*Attributes", "s3:GetObject*Tagging")
		listing.Action = append(listing.Action, "s3:ListBucket", "s3:ListBucketVersions")
	}
	if s.rights&Write != 0 {
		objects.Action = append(objects.Action, "s3:PutObject", "s3:PutObjectTagging", "s3:DeleteObject", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts")
		if s.untags {
			objects.Action = append(objects.Action, untagAction)
		}
		// As in AWS, a policy may combine s3:prefix with this action only through a wildcard.
		listing.Action = append(listing.Action, "s3:ListBucketMultipartUploads*")
	}
	return [2]statement{objects, listing}
}

// appendPair appends the statements of a scope to a list.
func (s scope) appendPair(list []json.RawMessage, bucket string, principals []string) ([]json.RawMessage, error) {
	for _, one := range s.statements(bucket, principals) {
		one.Sid = SidPrefix + strconv.Itoa(len(list)+1)
		text, err := json.Marshal(one)
		if err != nil {
			return nil, err
		}
		list = append(list, text)
	}
	return list, nil
}

// readPair recognizes a pair at the start of a list. It returns no principals if there is none.
func readPair(list []json.RawMessage, bucket string) (s scope, principals []string) {
	var pair [2]statement
	if len(list) < len(pair) {
		return scope{}, nil
	}
	for i := range pair {
		d := json.NewDecoder(bytes.NewReader(list[i]))
		d.DisallowUnknownFields()
		if d.Decode(&pair[i]) != nil || !strings.HasPrefix(pair[i].Sid, SidPrefix) {
			return scope{}, nil
		}
		pair[i].Sid = ""
	}
	principals = pair[0].Principal.AWS
	pattern := strings.TrimSuffix(pair[1].Condition["StringLike"]["s3:prefix"], "*")
	s.prefix = strings.NewReplacer("${*}", "*", "${?}", "?", "${$}", "$").Replace(pattern)
	s.untags = slices.Contains(pair[0].Action, untagAction)
	for _, s.rights = range [...]Rights{Read, Write, Read | Write} {
		if reflect.DeepEqual(pair, s.statements(bucket, principals)) {
			return s, principals
		}
	}
	return scope{}, nil
}
