# SPDX-License-Identifier: GPL-2.0-or-later
# The cluster starts MariaDB with the my.cnf of the disk alone, so that file gets the settings of the original.
# $imported_settings has its lines, and $tls_files a line "SETTING PATH" for each file to copy.
imported_settings='' tls_files=''

# keep_setting NAME VALUE
keep_setting() {
    imported_settings="$imported_settings$1 = \"$(printf %s "$2" | sed 's/[\\"]/\\&/g')\"
"
}

# import_path NAME PATH: a path inside the data directory moves with it.
import_path() {
    path=$(cd "$import" && realpath -m "$2") original=$(realpath "$import")
    case $path/ in "$original"/*)
        keep_setting "$1" "$directory/mariadb${path#"$original"}"
        return 0
        ;;
    esac
    case ${1#loose_} in
    ssl_*)
        [ -e "$path" ] || fail "MariaDB has $1 = $2, which does not exist; correct or remove that setting"
        tls_files="$tls_files$1 $path
"
        keep_setting "$1" "$directory/mariadb-tls/$1"
        ;;
    innodb_data_* | innodb_log_group_home_dir | innodb_undo_directory | aria_log_dir_path)
        fail "MariaDB has $1 = $2, which would not be replicated; move these files into $import, and remove that setting"
        ;;
    log_bin | log_bin_index | relay_log | relay_log_index)
        keep_setting "$1" "${2##*/}"
        note "the files of $1 = $2 are not copied; new ones begin on the replicated disk"
        ;;
    *)
        keep_setting "$1" "$2"
        note "MariaDB keeps $1 = $2, which you must provide on both nodes"
        ;;
    esac
}

# import_setting NAME[=VALUE]
import_setting() {
    setting=$(printf %s "${1%%=*}" | tr - _)
    case ${setting#loose_} in
    datadir | basedir | user | port | socket | pid_file | log_error | skip_log_error) ;;
    bind_address | skip_networking | innodb_flush_log_at_trx_commit | sync_binlog)
        note "MariaDB does not keep $1, because it must listen on all addresses, and write each commit to the disk"
        ;;
    *)
        case ${1#"${1%%=*}"} in
        =/* | =../*) import_path "$setting" "${1#*=}" ;;
        =*) keep_setting "$setting" "${1#*=}" ;;
        *) imported_settings="$imported_settings$setting
" ;;
        esac
        ;;
    esac
}

if [ -n "$must_copy" ]; then
    [ -d "$import/mysql" ] || fail "$import is no data directory of MariaDB; correct import"
    [ ! -e "$import/mysql.ibd" ] || fail "$import is of MySQL 8, which MariaDB cannot read; restore a dump instead of import"
    elsewhere=$(find -L "$import" -ignore_readdir_race -name '*.isl' -print -quit)
    [ -z "$elsewhere" ] || fail "the table of $elsewhere has a DATA DIRECTORY, which would not be replicated; move it into $import"
    defaults=$(my_print_defaults --mysqld) || fail "the settings of MariaDB cannot be read; correct what my_print_defaults has named"
    while IFS= read -r line; do
        case $line in
        --*) import_setting "${line#--}" ;;
        ?*) fail "the setting $setting of MariaDB has a line break; remove it" ;;
        esac
    done <<END
$defaults
END
fi
