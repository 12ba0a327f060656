<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="fencing" value="watchdog" en="Its watchdog resets it. Needs a third vote, but no API" ja="ウォッチドッグでリセットする。3 票目が必要だが、API は不要">
  <set name="next_level_after" value="0"/>
</part>
