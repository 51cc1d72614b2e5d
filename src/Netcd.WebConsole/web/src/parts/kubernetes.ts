import { useEffect, useState } from 'preact/hooks';
import { fromBase64, textOf, textToBase64 } from '../api/bytes';
import { post } from '../api/client';

const MAGIC = 'k8s\0';

const isObject = (value: string): boolean => atob(value.slice(0, 8)).startsWith(MAGIC);

/** Returns the kind and API version of a Kubernetes object that is stored as protobuf, or null for any other value. */
export function kindOf(value: string): string | null {
  if (!isObject(value)) {
    return null;
  }
  // The envelope begins with a short message that has two strings, each with a tag and a length of one byte.
  const type = fromBase64(value.slice(0, 200)).subarray(MAGIC.length + 2);
  const end = 2 + (type[1] ?? 0);
  const [version, kind] = [type.subarray(2, end), type.subarray(end + 2, end + 2 + (type[end + 1] ?? 0))];
  return type[0] === 0x0a && type[end] === 0x12 ? `${textOf(kind) ?? ''} (${textOf(version) ?? ''})` : null;
}

const decode = async (value: string): Promise<string> =>
  value && textToBase64((await post<{ text: string }>('decode', { value })).text.trimEnd());

/**
 * Returns two base64 values for a comparison, as YAML if they are Kubernetes objects. The result is null while the
 * server decodes them. They stay as they are if that fails, or if it would hide their difference.
 */
export function useReadable(before: string, after: string): [string, string] | null {
  const [known, setKnown] = useState<{ before: string; after: string; shown: [string, string] } | null>(null);
  const isDecodable = [before, after].every((value) => value === '' || isObject(value));
  useEffect(() => {
    let isWanted = true;
    const show = (shown: [string, string]) => isWanted && setKnown({ before, after, shown });
    if (isDecodable) {
      Promise.all([decode(before), decode(after)]).then(
        ([a, b]) => show(a === b ? [before, after] : [a, b]),
        () => show([before, after]),
      );
    }
    return () => void (isWanted = false);
  }, [before, after, isDecodable]);
  return !isDecodable ? [before, after] : known?.before === before && known.after === after ? known.shown : null;
}
