# SPDX-License-Identifier: GPL-2.0-or-later
# The top of the disk becomes the directory of the service. Its owner comes last, who could put links there.
create_directory() {
    if [ -n "$import" ]; then
        top=$directory/$incomplete/top
        copy_import "$top"
        find "$top" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '.ocf-aws-*' -exec mv -t "$directory" {} +
        rm -rf "$top/lost+found" "$top"/.ocf-aws-*
        # The directory is empty now, so this copies its owner, mode and ACL.
        cp -aT "$top" "$directory/"
    fi
    [ -z "$user" ] || chown -- "$user:" "$directory"
}

adopt_directory() {
    [ -z "$user" ] || require_writable "$user" "$directory"
}

if [ -n "$user" ] && is_changing user; then
    require_mounted user
    can_write "$user" "$directory" || fail "user $user cannot write to $directory. Run:
  crm_resource --resource ${prefix}service --meta --set-parameter target-role --parameter-value Stopped && crm_resource --wait
  $(how_to_give "$user" "$directory") && ocf-aws apply FILE
  crm_resource --resource ${prefix}service --meta --delete-parameter target-role"
fi
plan_filling create_directory
plan_adoption adopt_directory
