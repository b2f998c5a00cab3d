package s3

import (
	"encoding/xml"

	"github.com/ais/ais/internal/notify"
)

// Options of buckets that clients set and ask for as a matter of course. What would be a promise that ais does not keep
// (an edge network, access logs) can be switched off here, which it is, and not on.

// bucketPayment says who pays for requests. Nobody is billed, whoever it is.
var bucketPayment = bucketDocument[paymentDocument]{
	property: "requestPayment",
	standard: "<Payer>BucketOwner</Payer>",
	element:  "RequestPaymentConfiguration",
	parse: func(b []byte) (*paymentDocument, error) {
		d := new(paymentDocument)
		if err := parseXML(b, d); err != nil {
			return nil, err
		}
		if d.Payer != "BucketOwner" && d.Payer != "Requester" {
			return nil, malformedXML("Payer must be BucketOwner or Requester")
		}
		return d, nil
	},
	form: func(d *paymentDocument) []byte {
		return appendClose(appendElement(appendDocument(nil, "RequestPaymentConfiguration"), "Payer", d.Payer), "RequestPaymentConfiguration")
	},
}

type paymentDocument struct {
	XMLName xml.Name `xml:"RequestPaymentConfiguration"`
	Payer   string   `xml:"Payer"`
}

// bucketAcceleration is never on.
var bucketAcceleration = bucketDocument[accelerationDocument]{
	property: "accelerate",
	element:  "AccelerateConfiguration",
	parse: func(b []byte) (*accelerationDocument, error) {
		d := new(accelerationDocument)
		if err := parseXML(b, d); err != nil {
			return nil, err
		}
		switch d.Status {
		case "Suspended":
			return d, nil
		case "Enabled":
			return nil, failWith(codeNotImplemented, "Transfer acceleration is not implemented: there is no edge network.")
		}
		return nil, malformedXML("Status must be Enabled or Suspended")
	},
	form: func(d *accelerationDocument) []byte {
		return appendClose(appendElement(appendDocument(nil, "AccelerateConfiguration"), "Status", d.Status), "AccelerateConfiguration")
	},
}

type accelerationDocument struct {
	XMLName xml.Name `xml:"AccelerateConfiguration"`
	Status  string   `xml:"Status"`
}

// bucketLogging has nothing to keep: no access logs are written into buckets.
var bucketLogging = bucketDocument[loggingDocument]{
	property: "logging",
	element:  "BucketLoggingStatus",
	parse: func(b []byte) (*loggingDocument, error) {
		d := new(loggingDocument)
		return d, parseXML(b, d) // LoggingEnabled is among unsupportedElements
	},
	form: func(*loggingDocument) []byte { return nil },
}

type loggingDocument struct {
	XMLName xml.Name `xml:"BucketLoggingStatus"`
}

// bucketNotification says which webhooks are told of what. Package notify knows what the rules mean.
var bucketNotification = bucketDocument[notify.Configuration]{
	property: notify.Property,
	element:  "NotificationConfiguration",
	parse: func(b []byte) (*notify.Configuration, error) {
		c := new(notify.Configuration)
		return c, parseXML(b, c)
	},
	form: func(c *notify.Configuration) []byte { return c.Append(nil) },
	check: func(r *request, c *notify.Configuration) error {
		if len(c.Others) > 0 && c.Others[0].XMLName.Local == "EventBridgeConfiguration" {
			return notImplemented("element", "EventBridgeConfiguration")
		}
		if len(c.Rules) > 0 && r.bucket.Name == notify.Bucket {
			return failWith(codeInvalidArgument, "The bucket of undelivered events cannot have notifications: each delivery would cause another.")
		}
		if err := c.CheckWith(r.h.config.Webhooks, r.h.config.Brokers); err != nil {
			return &failure{code: codeInvalidArgument, message: err.Error(), err: err}
		}
		return nil
	},
}
