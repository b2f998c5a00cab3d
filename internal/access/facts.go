package access

import (
	"strconv"
	"strings"
	"time"
)

// Facts are what is known of every request, whatever its dialect: the condition keys that begin with "aws:".
type Facts struct {
	User      *User // nil: nobody
	SourceIP  string
	Secure    bool // nobody could read along
	UserAgent string
	Referer   string
	Region    string
	Now       time.Time
}

// Value gives the values of a condition key in lower case; nil where the request has none.
func (f *Facts) Value(key string) []string {
	if name, ok := strings.CutPrefix(key, "aws:principaltag/"); ok && f.User != nil {
		return f.User.tag(name)
	}
	if key == "aws:principalarn" && f.User != nil && f.User.Labels != nil && f.User.Labels.ARN != "" {
		return []string{f.User.ARN(), f.User.Labels.ARN}
	}
	s := f.text(key)
	if s == "" {
		return nil
	}
	return []string{s}
}

func (f *Facts) text(key string) string {
	switch key {
	case "aws:sourceip":
		return f.SourceIP
	case "aws:securetransport":
		return strconv.FormatBool(f.Secure)
	case "aws:useragent":
		return f.UserAgent
	case "aws:referer":
		return f.Referer
	case "aws:requestedregion":
		return f.Region
	case "aws:currenttime":
		return f.Now.UTC().Format(time.RFC3339)
	case "aws:epochtime":
		return strconv.FormatInt(f.Now.Unix(), 10)
	case "aws:resourceaccount":
		return Account
	}
	if f.User == nil {
		if key == "aws:principaltype" {
			return "Anonymous"
		}
		return ""
	}
	switch key {
	case "aws:principaltype":
		if f.User.Root {
			return "Account"
		}
		return "User"
	case "aws:username":
		if !f.User.Root {
			return f.User.Name
		}
	case "aws:userid":
		return f.User.ID
	case "aws:principalarn":
		return f.User.ARN()
	case "aws:principalaccount":
		return Account
	}
	return ""
}
