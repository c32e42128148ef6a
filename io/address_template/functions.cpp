#include "io/address_template/functions.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "engine/base/pattern.hpp"
#include "engine/base/strings.hpp"
#include "io/address_template/attributes.hpp"

namespace drover::io {
namespace {

using List = InterfaceList;
using Words = std::vector<std::string>;
using Value = TemplateValue;
using Failure = TemplateError;

// Names of attributes, selectors and sort keys ignore case and surrounding spaces.
std::string plain_name(std::string_view text) { return ascii_lower(trimmed(text, " ")); }

std::int64_t whole_number(const std::string& text, const std::string& function) {
    std::int64_t number = 0;
    const std::size_t sign = text.starts_with('+') ? 1 : 0;
    const char* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data() + sign, end, number);
    if (read.ec != std::errc{} || read.ptr != end)
        throw Failure{function + " \"" + text + "\": write a whole number"};
    return number;
}

// The arguments of a function, and the machine that it describes.
struct FunctionCall {
    const Interfaces& machine;
    Words words{};
    List list{};  // what is piped into the function
};

std::string attribute_text(const InterfaceAddress& one, const std::string& attribute) {
    auto value = attribute_of(one, plain_name(attribute));
    if (!value) {
        throw Failure{"there is no attribute \"" + attribute +
                      "\"; address, name, network, mask_bits, netmask, type, size, "
                      "first_usable, last_usable, broadcast are among the valid attributes"};
    }
    return *value;
}

std::string first(const List& list) {
    return list.empty() ? std::string{} : list.front().ip.text();
}

std::string join(const List& list, const std::string& attribute, const std::string& separator) {
    std::string text;
    for (const auto& one : list)
        text += (&one == &list.front() ? "" : separator) + attribute_text(one, attribute);
    if (list.empty()) (void)attribute_text(InterfaceAddress{}, attribute);
    return text;
}

std::string every(const List& list) { return join(list, "address", " "); }

bool has_default_route(const Interfaces& machine, const InterfaceAddress& one) {
    return std::ranges::any_of(machine.default_routes, [&](const DefaultRoute& route) {
        return route.device == one.device;
    });
}

using Order = std::function<bool(const InterfaceAddress&, const InterfaceAddress&)>;
Order order_by(const Interfaces& machine, const std::string& key) {
    const auto by = [](auto value) {
        return [value](const auto& a, const auto& b) { return value(a) < value(b); };
    };
    if (key == "address") return by([](const auto& one) { return one.ip; });
    if (key == "default")
        return by([&machine](const auto& one) { return !has_default_route(machine, one); });
    if (key == "name") return by([](const auto& one) { return one.device; });
    if (key == "port") return by([](const auto&) { return 0; });
    if (key == "private") return by([](const auto& one) { return !*is_of_rfc(one.ip, "6890"); });
    if (key == "size") return by([](const auto& one) { return one.prefix_length - one.ip.bits(); });
    if (key == "type") return by([](const auto& one) { return one.ip.v6; });
    throw Failure{"sort \"" + key +
                  "\": write address, default, name, port, private, size or type, with a "
                  "leading - for descending order"};
}

// Sorts by a comma-separated list of keys. Later keys break ties of earlier ones.
List sorted(FunctionCall call) {
    auto each = split<std::string>(call.words[0], ',');
    std::ranges::reverse(each);
    for (const auto& written : each) {
        const std::string criterion = plain_name(written);
        const bool descends = criterion.starts_with('-');
        const std::string key = criterion.substr(descends || criterion.starts_with('+') ? 1 : 0);
        const auto smaller = order_by(call.machine, key);
        std::ranges::stable_sort(call.list, [&](const auto& a, const auto& b) {
            // Addresses and sizes are only compared within one address family. IPv4 sorts
            // first.
            if (a.ip.v6 != b.ip.v6 && (key == "address" || key == "size")) return b.ip.v6;
            return descends ? smaller(b, a) : smaller(a, b);
        });
    }
    return std::move(call.list);
}

using Filter = std::function<bool(const InterfaceAddress&)>;
Filter filter_word(const std::string& selector, const std::string& word) {
    if (selector == "flag" || selector == "flags") {
        if (!has_flag({}, word)) {
            throw Failure{"there is no flag \"" + word +
                          "\"; up, down, forwardable, broadcast, loopback, multicast, "
                          "point-to-point, global unicast and link-local unicast are among the "
                          "valid flags"};
        }
        return [word](const auto& one) { return *has_flag(one, word); };
    }
    if (selector == "network") {
        const auto network = IpNetwork::parse(word);
        if (!network) throw Failure{"network \"" + word + "\": write one such as 10.0.0.0/8"};
        return [network](const auto& one) { return network->contains(one.ip); };
    }
    if (selector == "rfc" || selector == "rfcs") {
        if (!is_of_rfc({}, word))
            throw Failure{"rfc \"" + word + "\": write a number, such as 1918, 4193 or 6890"};
        return [word](const auto& one) { return *is_of_rfc(one.ip, word); };
    }
    if (selector == "type") {
        std::string type;
        for (const char letter : word) type += static_cast<char>(letter | 0x20);
        if (type == "ip") return [](const auto&) { return true; };
        if (type == "ipv4") return [](const auto& one) { return !one.ip.v6; };
        if (type == "ipv6") return [](const auto& one) { return one.ip.v6; };
        if (type == "unix") return [](const auto&) { return false; };
        throw Failure{"type \"" + word + "\": write IPv4, IPv6 or IP"};
    }
    throw Failure{"unknown selector \"" + selector +
                  "\"; write address, flags, name, network, port, rfc, size or type"};
}

Filter filter(const std::string& selector, const std::string& value) {
    if (selector == "name" || selector == "address") {
        const Pattern parsed = compile_pattern(value);
        if (!parsed.compiled) throw Failure{selector + " \"" + value + "\": " + parsed.error};
        return [pattern = parsed.compiled, is_name = selector == "name"](const auto& one) {
            return re2::RE2::PartialMatch(is_name ? one.device : one.ip.text(), *pattern) ||
                   (!is_name && re2::RE2::PartialMatch(attribute_text(one, "string"), *pattern));
        };
    }
    if (selector == "port" || selector == "size") {
        // A size up to 128 is a prefix length. A larger size is a number of addresses.
        const bool is_prefix =
            selector == "size" && value.size() <= 3 && whole_number(value, "size") <= 128;
        return [attribute = is_prefix ? "mask_bits" : selector, value](const auto& one) {
            return *attribute_of(one, attribute) == value;
        };
    }
    std::vector<Filter> each;
    for (const auto& word : split<std::string>(value, '|'))
        each.push_back(filter_word(selector, word));
    // An address must have all listed flags, but needs to match only one network, type or RFC.
    if (selector.starts_with("flag")) {
        return [each](const auto& one) {
            return std::ranges::all_of(each, [&](const Filter& fits) { return fits(one); });
        };
    }
    return [each](const auto& one) {
        return std::ranges::any_of(each, [&](const Filter& fits) { return fits(one); });
    };
}

List filtered(List list, const Words& words, bool keep) {
    const auto fits = filter(plain_name(words[0]), words[1]);
    std::erase_if(list, [&](const auto& one) { return fits(one) != keep; });
    return list;
}

List lasting_first(List list) {
    std::ranges::stable_sort(list, {}, [](const InterfaceAddress& one) {
        return std::pair{one.ip.v6 && one.ip.is_link_local(), one.passing};
    });
    return list;
}

List on_default_route(const FunctionCall& call) {
    List list = call.machine.addresses;
    std::erase_if(list, [&](const auto& one) { return !has_default_route(call.machine, one); });
    return list;
}

// Returns the private or public addresses that other machines can reach, best candidate first.
List of_kind(const FunctionCall& call, bool is_private) {
    List list = call.machine.addresses;
    std::erase_if(list, [&](const InterfaceAddress& one) {
        return !*has_flag(one, "up") || !is_forwardable(one.ip) ||
               *is_of_rfc(one.ip, "6890") != is_private;
    });
    return lasting_first(sorted({call.machine, {"default,type,size"}, std::move(list)}));
}

List of_device(const FunctionCall& call) {
    return lasting_first(filtered(call.machine.addresses, {"name", call.words[0]}, true));
}

List unique(List list, const std::string& what) {
    if (what != "address" && what != "name")
        throw Failure{"unique \"" + what + "\": write address or name"};
    std::set<std::string> seen;
    std::erase_if(list,
                  [&](const auto& one) { return !seen.insert(*attribute_of(one, what)).second; });
    return list;
}

List limited(List list, const std::string& text) {
    const std::int64_t count = whole_number(text, "limit");
    if (count < 0) throw Failure{"limit " + text + ": must not be negative"};
    if (static_cast<std::size_t>(count) < list.size()) list.resize(static_cast<std::size_t>(count));
    return list;
}

List after(List list, const std::string& text) {
    const auto size = static_cast<std::int64_t>(list.size());
    const std::int64_t offset = whole_number(text, "offset");
    const std::int64_t from =
        std::clamp<std::int64_t>(offset < 0 ? size + offset : offset, 0, size);
    list.erase(list.begin(), list.begin() + from);
    return list;
}

List calculated(List list, const Words& words) {
    const auto& [operation, text] = std::pair{words[0], words[1]};
    const std::int64_t by = whole_number(text, "math \"" + operation + "\"");
    if (operation != "address" && operation != "network" && operation != "mask")
        throw Failure{"math \"" + operation + "\": write address, network or mask"};
    for (auto& one : list) {
        const IpNetwork network{one.ip, one.prefix_length};
        if (operation == "address") {
            one.ip = ip_of(number_of(one.ip) + static_cast<Wide>(by), one.ip.v6);
        } else if (operation == "network") {
            const Wide inside = number_of(network.last()) - number_of(network.first());
            one.ip =
                ip_of(number_of(network.first()) + (static_cast<Wide>(by) & inside), one.ip.v6);
        } else {
            if (by < 0 || by > one.ip.bits())
                throw Failure{"math \"mask\" \"" + text + "\": write a prefix length, such as 24"};
            one.ip = IpNetwork{one.ip, static_cast<int>(by)}.first();
            one.prefix_length = std::min(one.prefix_length, static_cast<int>(by));
        }
    }
    return list;
}

std::string first_attribute(FunctionCall call) {
    call.list.resize(std::min<std::size_t>(call.list.size(), 1));
    return join(call.list, call.words[0], "");
}

struct Function {
    std::size_t texts;
    bool takes_list;
    std::function<Value(FunctionCall)> evaluate;
};

const std::map<std::string, Function>& functions() {
    using Call = const FunctionCall&;
    static const std::map<std::string, Function> all{
        {"GetAllInterfaces", {0, false, [](Call call) { return call.machine.addresses; }}},
        {"GetDefaultInterfaces", {0, false, on_default_route}},
        {"GetPrivateInterfaces", {0, false, [](Call call) { return of_kind(call, true); }}},
        {"GetPublicInterfaces", {0, false, [](Call call) { return of_kind(call, false); }}},
        {"GetPrivateIP", {0, false, [](Call call) { return first(of_kind(call, true)); }}},
        {"GetPrivateIPs", {0, false, [](Call call) { return every(of_kind(call, true)); }}},
        {"GetPublicIP", {0, false, [](Call call) { return first(of_kind(call, false)); }}},
        {"GetPublicIPs", {0, false, [](Call call) { return every(of_kind(call, false)); }}},
        {"GetInterfaceIP", {1, false, [](Call call) { return first(of_device(call)); }}},
        {"GetInterfaceIPs", {1, false, [](Call call) { return every(of_device(call)); }}},
        {"sort", {1, true, sorted}},
        {"include", {2, true, [](Call call) { return filtered(call.list, call.words, true); }}},
        {"exclude", {2, true, [](Call call) { return filtered(call.list, call.words, false); }}},
        {"unique", {1, true, [](Call call) { return unique(call.list, call.words[0]); }}},
        {"limit", {1, true, [](Call call) { return limited(call.list, call.words[0]); }}},
        {"offset", {1, true, [](Call call) { return after(call.list, call.words[0]); }}},
        {"math", {2, true, [](Call call) { return calculated(call.list, call.words); }}},
        {"attr", {1, true, first_attribute}},
        {"join",
         {2, true, [](Call call) { return join(call.list, call.words[0], call.words[1]); }}},
    };
    return all;
}

}  // namespace

Value call_template_function(const Interfaces& interfaces, const std::string& name,
                             std::vector<Value> arguments) {
    const auto found = functions().find(name);
    if (found == functions().end()) {
        std::string names;
        for (const auto& [one, function] : functions()) names += (names.empty() ? "" : ", ") + one;
        throw Failure{"there is no function " + name + "; there are " + names};
    }
    const auto& [texts, takes_list, evaluate] = found->second;
    if (arguments.size() != texts + (takes_list ? 1 : 0)) {
        throw Failure{name + " takes " + std::to_string(texts) + " arguments in quotes" +
                      (takes_list ? ", after a list of interfaces and a |" : "")};
    }
    FunctionCall call{interfaces};
    if (takes_list) {
        auto* const given = std::get_if<List>(&arguments.back());
        if (given == nullptr) {
            throw Failure{name +
                          " needs a list of interfaces as its input, as in GetAllInterfaces | ..."};
        }
        call.list = std::move(*given);
        arguments.pop_back();
    }
    for (auto& one : arguments) {
        auto* const text = std::get_if<std::string>(&one);
        if (text == nullptr) throw Failure{name + " takes strings, not a list of interfaces"};
        call.words.push_back(std::move(*text));
    }
    return evaluate(std::move(call));
}

}  // namespace drover::io
