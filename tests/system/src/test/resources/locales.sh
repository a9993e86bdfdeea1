# Runs the tools of the current directory, for LocalesIT. Usage: locales.sh ADDRESS LOCALE
set -eux
address=$1
[ -z "$2" ] || export LANG="$2.UTF-8"
if [ -f "/usr/share/i18n/locales/$2" ]; then
  localedef -i "$2" -f UTF-8 "$PWD/$LANG"
  export LOCPATH="$PWD"
fi
quorate() { sh ./quorate "$@"; }
shell() { quorate shell "$address" "$@"; }

trap 'quorate down --dir Bücher' EXIT
quorate up --nodes 1 --address "$address" --heap 256m --dir Bücher
shell -e "CREATE KEYSPACE LIST_I WITH replication = {'class': 'NetworkTopologyStrategy'};
  CREATE TABLE list_i.t (ID TEXT PRIMARY KEY, v DOUBLE); consistency local_serial; consistency one;
  INSERT INTO list_i.t (id, v) VALUES ('Zoë 東京', 1.5);
  INSERT INTO list_i.t (id, v) VALUES ('Zoé 東京', 1.5)"

# "script" gives the shell a terminal. Input before the first prompt would be taken for its answers.
{
  timeout 60 sh -c 'until grep -qs "cql>" screen; do sleep 0.2; done'
  printf "INSERT INTO list_i.t (id, v) VALUES ('Zoè 東京', 1.5); EXIT;\r"
} | TERM=xterm timeout 60 script -qfec "stty cols 80 rows 24; sh ./quorate shell $address" screen
shell -e "$(printf "INSERT INTO list_i.t (id) VALUES ('Zo\353')")" 2>&1 | grep 'not valid UTF-8'

quorate nodetool -h "$address" backup first | grep -v '[0-9],[0-9]'
echo "COPY list_i.t TO 'Zoë.csv'; TRUNCATE list_i.t; COPY list_i.t FROM 'Zoë.csv'" | shell
shell --format csv -e 'SELECT * FROM list_i.t' > rows.csv
for name in Zoë Zoé Zoè; do
  grep "$name 東京,1.5" Zoë.csv
  grep "$name 東京,1.5" rows.csv
done
quorate nodetool -h "$address" info > info.txt
if grep '[0-9],[0-9]* [KMG]iB' info.txt; then exit 1; fi
