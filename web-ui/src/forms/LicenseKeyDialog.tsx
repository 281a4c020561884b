import { KeyUsageGuide } from '../integrate/KeyUsageGuide';
import { MailKey } from '../mail/MailKeys';
import { OneTimeSecret } from '../ui/OneTimeSecret';

export function LicenseKeyDialog({ license, onClose }: { license: string | null; onClose: () => void }) {
  return (
    <OneTimeSecret
      title="The license key"
      secret={license}
      what="key"
      more={(onCopied) =>
        license && (
          <>
            <MailKey license={license} onMailed={onCopied} />
            <KeyUsageGuide license={license} onCopied={onCopied} />
          </>
        )
      }
      onClose={onClose}
    >
      This key is shown only once, because the server stores only a hash of it. Send it to the customer now. If it is
      lost, create a new key.
    </OneTimeSecret>
  );
}
