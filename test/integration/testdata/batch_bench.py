"""Reads the same objects with boto3 and in batches, in one thread, and prints the cost of each as JSON.

Usage: batch_bench.py ENDPOINT ACCESS_KEY SECRET_KEY TOKEN BUCKET PREFIX
"""
import collections
import io
import json
import sys
import tarfile
import time

import boto3
import urllib3

ROUNDS, BATCH = 8, 128

endpoint, access_key, secret_key, token, bucket, prefix = sys.argv[1:]
s3 = boto3.client("s3", endpoint_url=endpoint, aws_access_key_id=access_key, aws_secret_access_key=secret_key, region_name="us-east-1")
http = urllib3.PoolManager(headers={"Authorization": "Bearer " + token, "Content-Type": "application/json"})
keys = [o["Key"] for o in s3.list_objects_v2(Bucket=bucket, Prefix=prefix)["Contents"]]


def singly(names):
    return [s3.get_object(Bucket=bucket, Key=key)["Body"].read() for key in names]


def batched(names):
    reply = http.request("POST", endpoint + "/v1/batch", body=json.dumps({"entries": [{"bucket": bucket, "key": key} for key in names]}))
    assert reply.status == 200, reply.data
    with tarfile.open(fileobj=io.BytesIO(reply.data), mode="r:") as archive:
        return [archive.extractfile(file).read() for file in archive]


assert singly(keys[:BATCH]) == batched(keys[:BATCH])
cost = collections.Counter()
for turn in range(ROUNDS):
    for read, repeats in (singly, 1), (batched, 8):
        wall, cpu = time.perf_counter(), time.process_time()
        for i in range(repeats):
            start = (turn + i) % (len(keys) // BATCH) * BATCH
            assert len(read(keys[start : start + BATCH])) == BATCH
        objects = ROUNDS * repeats * BATCH
        cost[read.__name__ + "_wall"] += (time.perf_counter() - wall) / objects
        cost[read.__name__ + "_cpu"] += (time.process_time() - cpu) / objects
print(json.dumps(cost))
