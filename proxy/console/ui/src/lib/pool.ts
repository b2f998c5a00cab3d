/** Calls work for each item, a few at a time. After a failure it starts no more, and throws once the running calls have ended. */
export async function inParallel<T>(items: T[], width: number, work: (item: T, index: number) => Promise<unknown>) {
  let next = 0;
  const failures: unknown[] = [];
  async function worker() {
    while (next < items.length && failures.length === 0) {
      const index = next++;
      await work(items[index]!, index).catch((error) => failures.push(error));
    }
  }
  await Promise.all(Array.from({ length: width }, worker));
  if (failures.length > 0) throw failures[0];
}
