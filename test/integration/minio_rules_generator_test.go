package integration

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
)

// ruleGenerator draws MinIO policies and requests from so few names that they often meet.
type ruleGenerator struct{ *rand.Rand }

func (g ruleGenerator) chance(percent int) bool { return g.IntN(100) < percent }

// one picks one of some alternatives, between which are bars.
func (g ruleGenerator) one(alternatives string) string {
	all := strings.Split(alternatives, "|")
	return strings.TrimSpace(all[g.IntN(len(all))])
}

func (g ruleGenerator) some(alternatives string, most int) (picked []string) {
	for range 1 + g.IntN(most) {
		picked = append(picked, g.one(alternatives))
	}
	return slices.Compact(slices.Sorted(slices.Values(picked)))
}

const (
	ruleWildcards     = `s3:*|s3:*|s3:*|s3:*|s3:Get*|s3:Put*|s3:Delete*|s3:List*|s3:*Object|s3:*Tagging|s3:GetObject?*|*|*Object`
	ruleObjectActions = `s3:GetObject|s3:GetObject|s3:GetObject|s3:PutObject|s3:PutObject|s3:DeleteObject|s3:GetObjectVersion|s3:DeleteObjectVersion|
		s3:GetObjectTagging|s3:PutObjectTagging|s3:DeleteObjectTagging|s3:GetObjectAttributes`
	ruleBucketActions = `s3:ListBucket|s3:ListBucket|s3:ListBucket|s3:ListBucketVersions|s3:ListAllMyBuckets|s3:GetBucketLocation|
		s3:GetBucketPolicy|s3:PutBucketPolicy|s3:PutBucketTagging|s3:ListBucketMultipartUploads`
	ruleResources = `photos|photos/*|photos/*|photos/*|photos*|photos/|photos/pub/*|photos/sec|photos/a|photos/?|photos/??|photos/*a|
		photos/home/${aws:username}/*|photos/home/${aws:userid}/*|photos/${jwt:sub}*|photos/${aws:principaltype}/*`
	ruleWideResources = `*|*|*|*tos|*tos/*|*/a|photos2/*|photos?|photos*/`

	ruleTextOperators   = `StringEquals|StringNotEquals|StringLike|StringNotLike|StringLike|StringNotLike|StringEqualsIgnoreCase|StringNotEqualsIgnoreCase`
	ruleComparisons     = `Equals|NotEquals|LessThan|LessThanEquals|GreaterThan|GreaterThanEquals`
	ruleUserAgent       = "backup/1"
	ruleEmptyPayloadSum = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
)

// ruleConditions are condition keys with their kinds and values. The last few are not translated.
var ruleConditions = [][3]string{
	{"aws:SourceIp", "address", "127.0.0.0/8|10.0.0.0/8|203.0.113.9|0.0.0.0/0|2001:db8::/32"},
	{"aws:SourceIp", "address", "127.0.0.0/8|10.0.0.0/8"},
	{"aws:SecureTransport", "Bool", "true|false"},
	{"aws:CurrentTime", "Date", "2001-01-01T00:00:00Z|2200-01-01T00:00:00Z"},
	{"aws:EpochTime", "Numeric", "1000|9000000000"},
	{"aws:Referer", "text", "|*|https://example.org/*|https://example.org/a|HTTPS://example.org/a|?*"},
	{"aws:UserAgent", "text", "|*|backup/*|" + ruleUserAgent},
	{"aws:username", "text", "|*|*1|u*|${aws:username}|minio-root"},
	{"aws:userid", "text", "|*|*2|${aws:userid}"},
	{"s3:prefix", "text", "|*|pub/|pub/*|home/${aws:username}/*"},
	{"s3:prefix", "text", "|pub/"},
	{"s3:delimiter", "text", "|/"},
	{"s3:max-keys", "Numeric", "5|10"},
	{"s3:versionid", "text", "|*|null"},
	{"s3:ExistingObjectTag/class", "text", "public|secret|*|"},
	{"s3:ExistingObjectTag/class", "text", "public|secret"},
	{"s3:RequestObjectTag/class", "text", "public|secret|*"},
	{"s3:RequestObjectTagKeys", "text", "class|team|c*"},
	{"s3:x-amz-copy-source", "text", "/photos/*|photos/a|*"},
	{"s3:x-amz-content-sha256", "text", "UNSIGNED-PAYLOAD|" + ruleEmptyPayloadSum},
	{"s3:x-amz-metadata-directive", "text", "COPY|REPLACE"},
	{"s3:x-amz-storage-class", "text", "STANDARD|REDUCED_REDUNDANCY|*"},
	{"s3:x-amz-server-side-encryption", "text", "AES256|aws:kms|*"},
	{"s3:x-amz-server-side-encryption-aws-kms-key-id", "text", "test|*|"},
	{"s3:x-amz-server-side-encryption-customer-algorithm", "text", "AES256|*|"},
	{"aws:principaltype", "text", "User|Anonymous|AssumedRole"},
	{"aws:groups", "text", "*"},
	{"jwt:groups", "text", "staff"},
	{"s3:authType", "text", "REST-HEADER"},
	{"s3:object-lock-mode", "text", "GOVERNANCE"},
}

// policy returns a policy of a user, or one of the bucket photos. MinIO may refuse it.
func (g ruleGenerator) policy(ofBucket bool) string {
	var statements []map[string]any
	for range 1 + g.IntN(2) {
		statements = append(statements, g.statement(g.one("Allow|Allow|Deny"), ofBucket))
	}
	if statements[0]["Effect"] == "Deny" || g.chance(15) {
		resources := []string{"@photos", "@photos/*"}
		if !ofBucket && g.chance(40) { // it may create buckets
			resources = append(resources, "@photos-*")
		}
		statements = append(statements, map[string]any{"Effect": "Allow", "Action": []string{"s3:*"}, "Resource": resources})
	}
	for _, s := range statements {
		if ofBucket {
			s["Principal"] = "*"
		}
	}
	text, _ := json.Marshal(map[string]any{"Version": "2012-10-17", "Statement": statements}) // it has only strings
	return strings.ReplaceAll(string(text), "@", "arn:aws:s3:::")
}

func (g ruleGenerator) statement(effect string, ofBucket bool) map[string]any {
	actions := g.one("wildcards|wildcards|objects|buckets|all")
	actions = map[string]string{"wildcards": ruleWildcards, "objects": ruleObjectActions, "buckets": ruleBucketActions,
		"all": ruleObjectActions + "|" + ruleBucketActions}[actions]
	s := map[string]any{"Effect": effect}
	if g.chance(10) {
		s["NotAction"] = g.some(actions, 2)
	} else {
		s["Action"] = g.some(actions, 3)
	}
	names := ruleResources
	if !ofBucket {
		names += "|" + ruleWideResources
	}
	var resources []string
	for _, name := range g.some(names, 3) {
		resources = append(resources, "@"+name)
	}
	s["Resource"] = resources
	conditions := map[string]map[string][]string{}
	for range []int{0, 0, 1, 1, 1, 2}[g.IntN(6)] {
		operator, key, values := g.condition()
		conditions[operator] = map[string][]string{key: values}
	}
	if len(conditions) > 0 {
		s["Condition"] = conditions
	}
	return s
}

func (g ruleGenerator) condition() (operator, key string, values []string) {
	c := ruleConditions[g.IntN(len(ruleConditions))]
	key = c[0]
	switch kind := c[1]; {
	case g.chance(12):
		return "Null", key, g.some("true|false", 1)
	case g.chance(2):
		return "BinaryEquals", key, g.some("cHVibGlj|QUVTMjU2", 1)
	case kind == "text":
		return g.one("||ForAnyValue:|ForAllValues:") + g.one(ruleTextOperators), key, g.some(c[2], 2)
	case kind == "address":
		return g.one("IpAddress|NotIpAddress"), key, g.some(c[2], 2)
	case kind == "Bool":
		return kind, key, g.some(c[2], 1)
	default:
		return kind + g.one(ruleComparisons), key, g.some(c[2], 1)
	}
}

// ruleObjects are in each bucket, with their tags.
var ruleObjects = map[string]string{"a": "", "ä": "", "sec/": "", "pub/a": "class=public", "b": "class=secret"}

// ruleRequests are "NAME | METHOD TARGET | body". A note must use NAME. $B is a bucket, $K one of ruleObjects, and $N one
// of those or a new key.
const ruleRequests = `ListBuckets | GET /
HeadBucket | HEAD /$B
ListObjects | GET /$B?list-type=2$LISTING
ListObjects | GET /$B?list-type=2$LISTING
ListObjectVersions | GET /$B?versions$LISTING
ListMultipartUploads | GET /$B?uploads
GetBucketLocation | GET /$B?location
GetBucketPolicy | GET /$B?policy
GetBucketAcl | GET /$B?acl
PutBucketTagging | DELETE /$B?tagging
GetObject | GET /$B/$K
GetObject | GET /$B/$K
GetObject | HEAD /$B/$K
GetObject of a version | GET /$B/$K?versionId=null
GetObjectAcl | GET /$B/$K?acl
GetObjectTagging | GET /$B/$K?tagging
PutObject | PUT /$B/$N
PutObject | PUT /$B/$N
PutObject with tags | PUT /$B/$N
CopyObject | PUT /$B/copy
PutObjectTagging | PUT /$B/$K?tagging | <Tagging><TagSet><Tag><Key>class</Key><Value>public</Value></Tag></TagSet></Tagging>
DeleteObjectTagging | DELETE /$B/$K?tagging
DeleteObject | DELETE /$B/$K
DeleteObject of a version | DELETE /$B/$K?versionId=null
DeleteObjects | POST /$B?delete | <Delete><Object><Key>$K</Key></Object></Delete>`

// ruleRequest is one request of a caller.
type ruleRequest struct {
	name, method, target, body string
	headers                    []string // names and values
	bucket, key                string   // key is one of ruleObjects: the one that it changes or copies, if any
}

func (g ruleGenerator) bucket() string { return g.one("photos|photos|photos|photos|photos|photos2") }

func (g ruleGenerator) request(user, bucket string) ruleRequest {
	q := ruleRequest{bucket: bucket, key: g.one("a|a|ä|sec/|pub/a|pub/a|b")}
	home := "home/" + user + "/"
	listing := g.one("|&prefix=|&prefix=pub/|&prefix="+home) + g.one("||&delimiter=/") + g.one("||&max-keys=5|&max-keys=20")
	fill := strings.NewReplacer("$B", q.bucket, "$K", q.key, "$N", g.one(q.key+"|"+q.key+"|"+home+"a"), "$LISTING", listing)
	lines := strings.Split(ruleRequests, "\n")
	fields := strings.Split(fill.Replace(lines[g.IntN(len(lines))])+" | ", " | ")
	q.name = fields[0]
	q.method, q.target, _ = strings.Cut(fields[1], " ")
	q.body = fields[2]

	header := func(name, alternatives string) {
		if value := g.one(alternatives); value != "" {
			q.headers = append(q.headers, name, value)
		}
	}
	q.headers = append(q.headers, "User-Agent", g.one("|other|"+ruleUserAgent)) // Go sends no empty one
	header("Referer", "||https://example.org/a|https://elsewhere.test/")
	header("X-Forwarded-For", "|10.1.2.3|203.0.113.9")
	switch q.name {
	case "PutObject with tags":
		header("X-Amz-Tagging", "class=public|class=secret&team=a|team=a")
	case "PutObject":
		header("X-Amz-Storage-Class", "||STANDARD")
		header("X-Amz-Server-Side-Encryption", "||AES256")
	case "CopyObject":
		header("X-Amz-Copy-Source", "/"+q.bucket+"/a")
		header("X-Amz-Metadata-Directive", "|REPLACE")
	}
	return q
}
