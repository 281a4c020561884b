// Refusals that concern a unit or a rule, as text.
import type { Explanation, Refusal } from '../api/refusals';
import { explainToUser, refusalReason } from './refusal';

type Lack = Pick<Refusal, 'reason' | 'unit' | 'rule' | 'wanted' | 'kept'>;

/** Why a request was refused, with its unit and its rule. */
export function refusalTitle(refusal: Lack & { code: string }): string {
  const { reason, unit, rule } = refusal;
  if (!unit) return refusalReason(refusal);
  if (reason === 'seat_limit_reached') return 'The free seats were kept for others';
  if (reason === 'unit_limit_reached') return `Too few ${unit} were free`;
  if (reason === 'rule_limit_reached') return `The maximum of ${unit} in rule ${rule} was reached`;
  if (reason === 'denied_by_rule') return `Rule ${rule} denied ${unit === 'seats' ? 'it' : unit}`;
  return rule ? `More ${unit} than rule ${rule} allows` : `More ${unit} than the license can give`;
}

/** Explains any refusal to the user who was refused. The unit and the rule are missing if the node has no record. */
export function explanationText(explanation: Lack & Pick<Explanation, 'limit' | 'in_use'>): string {
  const { reason, limit, in_use, wanted, kept } = explanation;
  const [unit, rule] = [explanation.unit ?? 'units', explanation.rule ? `Rule ${explanation.rule}` : 'A rule'];
  const needed = wanted && unit !== 'seats' ? ` The application needed ${wanted}.` : '';
  if (reason === 'denied_by_rule') {
    return `${rule} of the license does not allow you to use ${explanation.unit && unit !== 'seats' ? unit : 'it'}.`;
  }
  if (reason === 'rule_limit_reached')
    return `${rule} of the license limits your ${unit} to ${limit}, with ${in_use} in use.${needed}`;
  if (reason === 'unit_limit_reached' || (reason === 'seat_limit_reached' && in_use < limit)) {
    const others = kept ? `, ${kept} kept for others` : '';
    return `Too few ${reason === 'seat_limit_reached' ? 'seats' : unit} were free: ${in_use} of ${limit} in use${others}.${needed}`;
  }
  return explainToUser(explanation);
}
