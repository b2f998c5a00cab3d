"""Uses Signature Version 2 through boto3 and prints a download link. Arguments: endpoint, access key, secret."""
import http.client
import sys
import urllib.parse

import boto3
from botocore.config import Config

endpoint, key, secret = sys.argv[1:]
s3 = boto3.client("s3", "us-east-1", endpoint_url=endpoint, aws_access_key_id=key, aws_secret_access_key=secret,
                  config=Config(signature_version="s3"))


def status(method, link, body=None, headers=None):
    url = urllib.parse.urlsplit(link)
    connection = http.client.HTTPConnection(url.netloc)
    connection.request(method, url.path + "?" + url.query, body, headers or {})
    return connection.getresponse().status


at = {"Bucket": "version2", "Key": "a b+c/é"}
s3.create_bucket(Bucket=at["Bucket"])
upload = {**at, "UploadId": s3.create_multipart_upload(**at)["UploadId"]}
etag = s3.upload_part(**upload, PartNumber=1, Body=b"part")["ETag"]
s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": etag}]})
assert s3.list_objects_v2(Bucket=at["Bucket"])["Contents"][0]["Key"] == at["Key"]

put = s3.generate_presigned_url("put_object", {**at, "ContentType": "text/plain", "Metadata": {"n": "v"}})
assert status("PUT", put, b"new", {"Content-Type": "text/plain"}) == 200
head = s3.head_object(**at)
assert (head["ContentType"], head["Metadata"]) == ("text/plain", {"n": "v"}), head
for addition in "&legal-hold", "&x-amz-acl=public-read", "&x-amz-copy-source=version2/other":
    assert status("PUT", put + addition, b"") == 403, addition
assert status("PUT", put, b"", {"Content-Type": "text/html"}) == 403
assert status("DELETE", put) == 403
assert status("GET", s3.generate_presigned_url("get_object", at, ExpiresIn=-5)) == 403
print(s3.generate_presigned_url("get_object", {**at, "ResponseContentDisposition": 'attachment; filename="a & b"'}))
