#!/bin/sh
# Alert agent: posts each alert about a service to a webhook, as JSON. It ignores the other kinds of alerts.
# The alert's recipient is the URL, or the absolute path of a file whose first line is the URL.
#
# Instance attribute curl_config: a file with further options for curl, such as a header or a proxy.
#
# The URL is a secret. So curl reads it from a pipe, and curl's messages, which quote it, are not passed on.

[ "${CRM_alert_kind:-}" = service ] || exit 0

fail() {
    echo "$1" >&2
    exit 1
}

url=${CRM_alert_recipient:-}
case $url in
    /*) url=$(head -n 1 "$url" | tr -d '\r') ;;
esac
case $url in
    *[[:space:]\"\\]*) fail "The URL contains a blank, a quotation mark or a backslash." ;;
    http://* | https://*) ;;
    *) fail "The recipient is neither an HTTP URL nor a readable file that contains one." ;;
esac
command -v curl >/dev/null || fail "curl is not installed."
[ -z "${curl_config:-}" ] || [ -r "$curl_config" ] || fail "The file $curl_config cannot be read."

json=$(LC_ALL=C awk '
    function member(name, variable,    text, quoted, i, c) {
        text = ENVIRON["CRM_alert_" variable]
        for (i = 1; i <= length(text); i++) {
            c = substr(text, i, 1)
            quoted = quoted (c in escaped ? escaped[c] : c)
        }
        printf "\"%s\": %s, ", name, text == "" ? "null" : "\"" quoted "\""
    }
    BEGIN {
        for (i = 1; i < 32; i++)
            escaped[sprintf("%c", i)] = sprintf("\\u%04x", i)
        escaped["\""] = "\\\""
        escaped["\\"] = "\\\\"
        printf "{"
        member("cluster", "cluster")
        member("subject", "subject")
        member("service", "rsc")
        member("node", "node")
        member("state", "state")
        member("since", "since")
        member("text", "desc")
        member("key", "key")
        printf "\"resolved\": %s}", ENVIRON["CRM_alert_state"] ~ /^(back|closed)$/ ? "true" : "false"
    }')

# Prints the status of HTTP, and exits with that of curl.
post() {
    printf '%s\n' "$json" |
        curl --disable --silent --globoff --max-time "$1" ${curl_config:+--config "$curl_config"} \
            --config /dev/fd/3 --header 'Content-Type: application/json' --data-binary @- \
            --output /dev/null --write-out '%{http_code}' 2>/dev/null 3<<END
url = "$url"
END
}

# The last attempt ends before the cluster kills the agent.
deadline=$(($(date +%s) + ${CRM_alert_timeout:-30000} / 1000 - 2))
pause=1
while :; do
    left=$((deadline - $(date +%s)))
    code=$(post $((left < 1 ? 1 : left > 10 ? 10 : left)))
    status=$?
    case $status/$code in
        */2??) exit 0 ;;
        0/408 | 0/429 | 0/5??) problem="The webhook answered with the status $code." ;;
        0/*) fail "The webhook answered with the status $code." ;;
        6/*) problem="The webhook's host name cannot be resolved." ;;
        7/*) problem="The webhook's host cannot be connected to." ;;
        28/*) problem="The webhook did not answer in time." ;;
        60/*) fail "The webhook's certificate is not trusted." ;;
        *) problem="curl exited with the status $status." ;;
    esac
    [ $(($(date +%s) + pause)) -lt "$deadline" ] || fail "$problem"
    sleep "$pause"
    pause=$((pause < 16 ? pause * 2 : pause))
done
