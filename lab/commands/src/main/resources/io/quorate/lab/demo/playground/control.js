// One tab at a time controls the cluster. The server refuses the changes of all other tabs.

import {stage} from './cluster.js';
import {TAB, post} from './page.js';

/** A copy of a tab has a copy of its storage, but is not the result of a reload. */
const isReload = performance.getEntriesByType('navigation')[0]?.type === 'reload';
const tabBeforeReload = isReload ? sessionStorage.getItem('tab') : null;

/** Returns whether this tab can take the control without surprising another one. */
export const isUnclaimed = ({tab}) => tab === '' || tab === tabBeforeReload;

export async function takeControl() {
  await post('control');
  sessionStorage.setItem('tab', TAB);
  stage.hasControl = true;
}
