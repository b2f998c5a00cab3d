package access

// Canned are the policies that every cluster has, by name. They cannot be changed.
var Canned = map[string]string{
	// OwnBuckets is what a user gets that is made without policies: whoever has it makes buckets, and may do everything with
	// those, since they are the user's own.
	OwnBuckets:  `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:CreateBucket","s3:ListAllMyBuckets"],"Resource":"arn:aws:s3:::*"}]}`,
	"readonly":  `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:Get*","s3:List*"],"Resource":"arn:aws:s3:::*"}]}`,
	"writeonly": `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:PutObject","s3:AbortMultipartUpload","s3:ListMultipartUploadParts"],"Resource":"arn:aws:s3:::*"}]}`,
	"readwrite": `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::*"}]}`,
}

// OwnBuckets is the name of the policy of users that are made without one.
const OwnBuckets = "ownbuckets"

// AWSPrefix begins the names of AWSPolicies. No stored policy has a colon in its name.
const AWSPrefix = "aws:"

// AWSPolicyARN followed by the rest of such a name is the ARN of the policy.
const AWSPolicyARN = "arn:aws:iam::aws:policy/"

// AWSPolicies stand in for the two managed policies of AWS that concern only S3, by name.
var AWSPolicies = map[string]string{
	AWSPrefix + "AmazonS3ReadOnlyAccess": Canned["readonly"],
	AWSPrefix + "AmazonS3FullAccess":     Canned["readwrite"],
}
