import { notifications, type Notification } from "../../api/bucketconfig";
import { get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { useQuery } from "../../lib/query";
import { Choices, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { RuleCard } from "./RuleCard";

const events = ["s3:ObjectCreated:*", "s3:ObjectRemoved:*", "s3:ObjectAccessed:*"];

const webhookOf = (rule: Notification) => rule.queue.split(":")[4] ?? rule.queue;

export const Notifications = ({ bucket }: { bucket: string }) => (
  <RuleCard
    bucket={bucket}
    list={notifications}
    title="Notifications"
    about="Sends events about objects to webhooks."
    noun="notification"
    none="No events are sent."
    describe={(rule) => [
      webhookOf(rule),
      `${rule.events.join(", ")} for ${rule.prefix || rule.suffix ? `${rule.prefix}…${rule.suffix}` : "all keys"}`,
    ]}
    Fields={Fields}
    read={read}
  />
);

function Fields({ rule }: { rule?: Notification }) {
  const config = useQuery("config", (signal) => get<Schema["Settings"]>(v1`/config`, signal));
  const names = config.data?.settings.find(({ name }) => name === "notify.webhooks")?.value.match(/(?<=^|\s)[\w-]+(?==)/g);
  return (
    <>
      <Field
        label="Webhook"
        name="webhook"
        required
        pattern="[\w\-]+"
        title="The name of a webhook, not its URL"
        defaultValue={rule && webhookOf(rule)}
        help={`A name from the setting notify.webhooks${names ? `: ${names.join(", ")}` : ", which an administrator defines"}.`}
      />
      <Choices label="Events" name="events" all={events} chosen={rule?.events ?? events.slice(0, 2)} />
      <div class="pair">
        <Field label="Key prefix" name="prefix" placeholder="All keys" defaultValue={rule?.prefix} />
        <Field label="Key suffix" name="suffix" placeholder="All keys" defaultValue={rule?.suffix} />
      </div>
    </>
  );
}

function read(form: Values, old?: Notification): Notification {
  if (!form.has("events")) throw new Error("Choose at least one event.");
  const webhook = form.text("webhook");
  const queue = old && webhookOf(old) === webhook ? old.queue : `arn:ais:sqs::${webhook}:webhook`;
  return { id: old?.id ?? "", queue, events: form.all("events"), prefix: form.raw("prefix"), suffix: form.raw("suffix") };
}
