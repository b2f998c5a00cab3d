"""What boto3 does with buckets beside carrying objects. The endpoints are two nodes of one cluster, or one node twice."""
import base64
import datetime
import hashlib
import json
import sys
import urllib.error
import urllib.request

import boto3
from botocore.client import Config
from botocore.exceptions import ClientError

# The second signs URLs and forms the old way, as it does unless it is told: only its form is used.
write, read = (
    boto3.client("s3", endpoint_url=url, region_name="us-east-1", config=Config(signature_version=v, s3={"addressing_style": "path"}))
    for url, v in zip(sys.argv[1:3], ("s3v4", None))
)
name = sys.argv[3]


def refused(code, call, **args):
    try:
        call(**args)
    except ClientError as e:
        assert e.response["Error"]["Code"] == code, e
    else:
        raise AssertionError(f"{args} was not refused as {code}")


def fetch(url, method="GET", body=None, **headers):
    request = urllib.request.Request(url, body, {k.replace("_", "-"): v for k, v in headers.items()}, method=method)
    try:
        with urllib.request.urlopen(request) as reply:
            return reply.status, reply.read(), reply.headers
    except urllib.error.HTTPError as e:
        return e.code, e.read(), e.headers


def versions_and_locks(b):
    write.create_bucket(Bucket=b, ObjectLockEnabledForBucket=True)
    until = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=1)
    old = write.put_object(Bucket=b, Key="k", Body=b"one", ContentMD5=base64.b64encode(hashlib.md5(b"one").digest()).decode(),
                           ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate=until)["VersionId"]
    new = write.put_object(Bucket=b, Key="k", Body=b"two", Metadata={"colour": "blue", "empty": ""})["VersionId"]
    marker = read.delete_object(Bucket=b, Key="k")
    assert marker["DeleteMarker"], marker
    refused("NoSuchKey", write.get_object, Bucket=b, Key="k")
    assert read.get_object(Bucket=b, Key="k", VersionId=old)["Body"].read() == b"one"
    assert read.head_object(Bucket=b, Key="k", VersionId=new)["Metadata"] == {"colour": "blue", "empty": ""}
    assert read.get_object_retention(Bucket=b, Key="k", VersionId=old)["Retention"]["Mode"] == "GOVERNANCE"
    refused("AccessDenied", read.delete_object, Bucket=b, Key="k", VersionId=old)
    listed = read.list_object_versions(Bucket=b)
    assert [v["VersionId"] for v in listed["Versions"]] == [new, old] and listed["DeleteMarkers"][0]["IsLatest"], listed
    write.delete_object(Bucket=b, Key="k", VersionId=marker["VersionId"])
    assert read.get_object(Bucket=b, Key="k")["Body"].read() == b"two"


def tags_and_policies(b):
    write.create_bucket(Bucket=b)
    write.put_object(Bucket=b, Key="open/a", Body=b"a", Tagging="kind=gift&for=all")
    assert read.get_object_tagging(Bucket=b, Key="open/a")["TagSet"] == [{"Key": "for", "Value": "all"}, {"Key": "kind", "Value": "gift"}]
    write.put_bucket_tagging(Bucket=b, Tagging={"TagSet": [{"Key": "team", "Value": "x"}]})
    assert read.get_bucket_tagging(Bucket=b)["TagSet"] == [{"Key": "team", "Value": "x"}]
    url = f"{sys.argv[2]}/{b}/open/a"
    assert fetch(url)[0] == 403
    statement = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{b}/open/*"}
    write.put_bucket_policy(Bucket=b, Policy=json.dumps({"Version": "2012-10-17", "Statement": statement}))
    assert fetch(url)[:2] == (200, b"a")
    assert read.get_bucket_policy_status(Bucket=b)["PolicyStatus"]["IsPublic"]
    write.put_object(Bucket=b, Key="given", Body=b"g", ACL="public-read")
    assert fetch(f"{sys.argv[2]}/{b}/given")[0] == 200
    rules = [{"ID": "old", "Status": "Enabled", "Filter": {"Prefix": "tmp/"}, "Expiration": {"Days": 3}}]
    write.put_bucket_lifecycle_configuration(Bucket=b, LifecycleConfiguration={"Rules": rules})
    assert read.get_bucket_lifecycle_configuration(Bucket=b)["Rules"] == rules


def browsers(b):
    write.create_bucket(Bucket=b)
    write.put_bucket_cors(Bucket=b, CORSConfiguration={"CORSRules": [{"AllowedOrigins": ["https://*.example.org"], "AllowedMethods": ["GET", "PUT"]}]})
    status, _, headers = fetch(f"{sys.argv[2]}/{b}/k", "OPTIONS", Origin="https://app.example.org", Access_Control_Request_Method="PUT")
    assert status == 200 and headers["Access-Control-Allow-Origin"] == "https://app.example.org", (status, headers)
    assert fetch(f"{sys.argv[2]}/{b}/k", "OPTIONS", Origin="https://evil.org", Access_Control_Request_Method="PUT")[0] == 403
    form = read.generate_presigned_post(b, "up/${filename}", Fields={"success_action_status": "201"},
                                        Conditions=[{"success_action_status": "201"}, ["content-length-range", 1, 9]])
    def fill(content):
        parts = [f'--x\r\nContent-Disposition: form-data; name="{k}"\r\n\r\n{v}\r\n' for k, v in form["fields"].items()]
        parts.append(f'--x\r\nContent-Disposition: form-data; name="file"; filename="cat.txt"\r\n\r\n{content}\r\n--x--\r\n')
        return fetch(form["url"], "POST", "".join(parts).encode(), Content_Type="multipart/form-data; boundary=x")
    assert fill("meow")[0] == 201
    assert fill("meow meow meow")[0] == 400
    assert fetch(write.generate_presigned_url("get_object", {"Bucket": b, "Key": "up/cat.txt"}))[1] == b"meow"
    site = {"IndexDocument": {"Suffix": "index.html"}, "ErrorDocument": {"Key": "oops.html"}}
    write.put_bucket_website(Bucket=b, WebsiteConfiguration=site)
    got = read.get_bucket_website(Bucket=b)
    assert {k: got[k] for k in site} == site, got


for test in versions_and_locks, tags_and_policies, browsers:
    test(f"{name}-{test.__name__.replace('_', '-')}")
