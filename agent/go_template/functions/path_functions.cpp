// Sprig's path and URL functions. They only process text and access no files or network.
#include <re2/re2.h>

#include <algorithm>
#include <cctype>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/go_template/values.hpp"
#include "engine/base/percent_encoding.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

std::string clean_path(std::string_view path) {
    const bool is_absolute = path.starts_with('/');
    std::string out;        // each segment is preceded by a slash
    std::size_t above = 0;  // the length of the leading "/.." segments in `out`
    while (!path.empty()) {
        spend_steps();
        const std::string_view part = path.substr(0, path.find('/'));
        path.remove_prefix(std::min(part.size() + 1, path.size()));
        if (part == ".." && out.size() > above) {
            out.erase(out.rfind('/'));
        } else if (part == ".." ? !is_absolute : !part.empty() && part != ".") {
            out.append("/").append(part);
            if (part == "..") above = out.size();
        }
    }
    if (out.empty()) return is_absolute ? "/" : ".";
    return is_absolute ? out : out.substr(1);
}

JsonValue base_of_path(Given all) {
    std::string path = string_in(all[0]);
    if (path.empty()) return ".";
    path.erase(path.find_last_not_of('/') + 1);
    return path.empty() ? "/" : path.substr(path.rfind('/') + 1);
}

JsonValue folder_of_path(Given all) {
    const std::string& path = string_in(all[0]);
    return clean_path(path.substr(0, path.rfind('/') + 1));
}

JsonValue extension_of_path(Given all) {
    const std::string& path = string_in(all[0]);
    const std::size_t at = path.find_last_of("./");
    return at != std::string::npos && path[at] == '.' ? path.substr(at) : "";
}

std::string percent_decoded(std::string_view text) {
    auto out = drover::percent_decoded(text);
    if (!out) refuse("a % in the URL is not followed by two hexadecimal digits: write %25");
    return std::move(*out);
}

// Normalizes the percent-encoding of "user:password", so that only the necessary escapes remain.
std::string normal_user(std::string_view text) {
    const auto normal = [](std::string_view part) {
        return percent_encoded(percent_decoded(part), "-_.~$&+,;=");
    };
    const std::size_t colon = text.find(':');
    if (colon == std::string_view::npos) return normal(text);
    return normal(text.substr(0, colon)) + ':' + normal(text.substr(colon + 1));
}

JsonValue parse_url(Given all) {
    static const RE2::Options bytes{RE2::Latin1};
    // Splits a URL as in RFC 3986, appendix B. Without a scheme, the first path segment must not
    // contain a colon.
    static const RE2 shape{R"((?:([A-Za-z][A-Za-z0-9+.-]*):)?(?://(?:([^/?#]*)@)?([^/?#]*))?)"
                           R"(([^?#]*)(?:\?([^#]*))?(?:#(.*))?)",
                           bytes};
    static const RE2 host_shape{R"((?:\[([^\]]*)\]|([^ \[\]\\^`{|}:]*))(?::[0-9]*)?)", bytes};
    const std::string& text = string_in(all[0]);
    spend_steps(20 + text.size());
    std::string scheme, user, host, path, query, fragment, literal, name, opaque;
    if (std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 0x7F; }) ||
        !RE2::FullMatch(text, shape, &scheme, &user, &host, &path, &query, &fragment))
        refuse("the URL holds a control character: write it as %0A and the like");
    if (!RE2::FullMatch(host, host_shape, &literal, &name))
        refuse("\"" + host + "\" is not a valid host and port, such as example.com:80");
    if (scheme.empty() && path.find(':') < path.find('/'))
        refuse("the URL has no scheme before its colon: begin it with one, such as https:");
    if (!scheme.empty() && !path.starts_with('/')) opaque = std::exchange(path, "");
    for (char& c : scheme) c = static_cast<char>(std::tolower(c));
    return JsonValue::Object{{"fragment", percent_decoded(fragment)},
                             {"host", percent_decoded(host)},
                             {"hostname", percent_decoded(literal + name)},
                             {"opaque", opaque},
                             {"path", percent_decoded(path)},
                             {"query", query},
                             {"scheme", scheme},
                             {"userinfo", normal_user(user)}};
}

JsonValue join_url(Given all) {
    (void)object_in(all[0]);
    const auto part = [&](const char* name) {
        const JsonValue* const found = member_named(all[0], name);
        return found == nullptr ? std::string{} : string_in(*found);
    };
    const std::string host = part("host"), user = part("userinfo"), opaque = part("opaque");
    const std::string path = percent_encoded(part("path"), "-_.~$&+,/:;=@");
    std::string out = part("scheme");
    if (!out.empty()) out += ':';
    if (opaque.empty()) {
        if (!host.empty() || !user.empty() || (!out.empty() && !path.empty())) out += "//";
        if (!user.empty()) out += normal_user(user) + '@';
        out += percent_encoded(host, "-_.~!$&'()*+,;=:[]<>\"");
        if (!host.empty() && !path.empty() && path[0] != '/') out += '/';
        if (out.empty() && path.find(':') < path.find('/')) out += "./";
    }
    out += opaque.empty() ? path : opaque;
    if (const std::string query = part("query"); !query.empty()) out += '?' + query;
    if (const std::string fragment = part("fragment"); !fragment.empty())
        out += '#' + percent_encoded(fragment, "-_.~$&+,/:;=?@!()*");
    return out;
}

}  // namespace

void add_path_functions(Functions& all) {
    define(all, {
                    {"sprig_base", 1, 1, base_of_path},
                    {"sprig_dir", 1, 1, folder_of_path},
                    {"sprig_clean", 1, 1,
                     [](Given a) -> JsonValue { return clean_path(string_in(a[0])); }},
                    {"sprig_ext", 1, 1, extension_of_path},
                    {"sprig_isAbs", 1, 1,
                     [](Given a) -> JsonValue { return string_in(a[0]).starts_with('/'); }},
                    {"sprig_urlParse", 1, 1, parse_url},
                    {"sprig_urlJoin", 1, 1, join_url},
                });
}

}  // namespace drover::agent::go_template
