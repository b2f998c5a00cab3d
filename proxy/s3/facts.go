package s3

import (
	"strings"

	"github.com/ais/ais/proxy/gate"
)

// Fact implements gate.Facts.
func (r *request) Fact(key string) []string {
	switch key {
	case "s3:prefix", "s3:delimiter", "s3:max-keys":
		if name := key[len("s3:"):]; r.op.on == onBucket && r.op.method == methodGet && r.args.Has(name) {
			return []string{r.arg(name)}
		}
		return nil
	case "s3:if-match":
		return gate.One(r.header(headerIfMatch))
	case "s3:if-none-match":
		return gate.One(r.header(headerIfNoneMatch))
	case "s3:locationconstraint":
		return gate.One(r.constraint)
	case "s3:x-amz-copy-source": // in every spelling, so that another encoding does not escape a Deny
		if src, err := r.readCopySource(); err == nil {
			path := src.bucket + "/" + src.key
			return []string{r.header(headerCopySource), path, "/" + path}
		}
	}
	if strings.HasPrefix(key, "s3:x-amz-") {
		return gate.One(r.header(string(canonical([]byte(key[len("s3:"):])))))
	}
	return gate.HTTPFact(r.ctx, &r.identity, r.now(), key)
}
