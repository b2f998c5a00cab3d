package auth

import (
	"time"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// Headers is what auth needs of a request's headers. *fasthttp.RequestHeader has this method.
type Headers interface {
	// VisitAll calls f for every header line in the order sent, a repeated name several times. Names
	// may have any case. The slices must stay valid and unchanged until Authenticate returns.
	VisitAll(f func(name, value []byte))
}

// Request is one request as it came off the wire. All slices stay the caller's: Authenticate neither
// changes nor keeps them.
type Request struct {
	Method   []byte
	RawPath  []byte // before the '?', as on the request line, not decoded, not normalised
	RawQuery []byte // after the '?', not decoded
	Host     []byte // the Host header; the authority of an absolute request target
	// ContentLength is the Content-Length header, -1 where there is none. It stands in for that header
	// where Headers does not give it.
	ContentLength int64
	Headers       Headers
	Now           time.Time
	// Body is the whole body where the front has read it already, else nil. It is looked at only if
	// the request has a signature but no x-amz-content-sha256: curl 7 signs like that.
	Body []byte
}

// Kind is the mechanism by which a request said who asks.
type Kind uint8

const (
	Anonymous Kind = 0 // nothing said: to be denied wherever nobody has been allowed
	Header    Kind = 1 // SigV4 in the Authorization header
	Presigned Kind = 2 // SigV4 in the query
	Bearer    Kind = 3 // token made from an access key
	Ticket    Kind = 4 // redirect by a node of this cluster
	Form      Kind = 5 // a browser's form with a signed policy
)

func (k Kind) String() string {
	switch k {
	case Anonymous:
		return "anonymous"
	case Header:
		return "header"
	case Presigned:
		return "presigned"
	case Bearer:
		return "bearer"
	case Ticket:
		return "ticket"
	case Form:
		return "form"
	}
	return "unknown"
}

// Identity is who asks. The zero value is nobody.
type Identity struct {
	Kind      Kind
	AccessKey string // "" for Anonymous
	Root      bool   // a root key: may do everything
	// User is whom the key belongs to; nil for Anonymous.
	User *access.User
	// Session is set if the credentials are temporary.
	Session *Session
	// Version2 is set if the request was signed with Signature Version 2.
	Version2 bool
}

// Session is what temporary credentials are beside their user.
type Session struct {
	Name   string
	Policy *policy.Policy // the most that they allow; nil: all that the user may do
	// Parent is the access key that they were issued to, and ExpiryUnix their end in seconds.
	Parent     string
	ExpiryUnix int64
	// Document is the text of Policy.
	Document string
}

// Credential is an access key with its secret.
type Credential struct {
	AccessKey string
	Secret    string
	Root      bool
	User      *access.User // whom the key belongs to
}

// Keys gives the secret of an access key, and whether there is such a key that is not switched off.
// It is asked on every request and must answer from memory; a key that is gone stops working at once.
type Keys interface {
	Secret(accessKey string) (Credential, bool)
}
