// Resolves names below the agent's domain to records. See zone.hpp.
#include "agent/dns/zone.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include "engine/base/strings.hpp"
#include "engine/schema/catalog.pb.h"
#include "engine/schema/objects/services.hpp"

namespace drover::agent::dns {
namespace {

constexpr std::uint16_t internet_class = 1, any_class = 255;

// Encodes an address as a label, as Consul does: 10.0.0.1 becomes "0a000001".
std::string address_label(const io::Ip& ip) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string label;
    for (std::size_t i = 0; i < ip.size(); ++i) {
        label += digits[ip.bytes[i] >> 4];
        label += digits[ip.bytes[i] & 0xf];
    }
    return label;
}

Record address_record(Name owner, const io::Ip& ip) {
    return {std::move(owner), ip.v6 ? Type::aaaa : Type::a, ip};
}

bool is_wanted(const io::Ip& ip, Type type) {
    return type == Type::any || type == (ip.v6 ? Type::aaaa : Type::a);
}

Reply answer_address(const std::string& label, Type type) {
    io::Ip ip{.v6 = label.size() > 8};
    if (label.size() != 2 * ip.size()) return {Code::no_such_name};
    for (std::size_t i = 0; i < ip.size(); ++i) {
        const char* const pair = label.data() + 2 * i;
        if (std::from_chars(pair, pair + 2, ip.bytes[i], 16).ptr != pair + 2)
            return {Code::no_such_name};
    }
    if (!is_wanted(ip, type)) return {};
    return {Code::no_error, {address_record({}, ip)}};
}

// A CNAME cannot be combined with other records, so a host name is returned only if no instance has
// an IP address.
Reply addresses_of(const Directory::Instances& instances, Type type) {
    Reply reply;
    std::set<io::Ip> seen;
    std::optional<Name> host;
    for (const auto* const instance : instances) {
        if (const auto ip = io::Ip::parse(instance->address())) {
            if (seen.insert(*ip).second && is_wanted(*ip, type))
                reply.answers.push_back(address_record({}, *ip));
        } else if (!host) {
            host = io::parse_host_name(instance->address());
        }
    }
    const bool wants_address =
        type == Type::a || type == Type::aaaa || type == Type::any || type == Type::cname;
    if (seen.empty() && host && wants_address)
        reply.answers.push_back({{}, Type::cname, {}, std::move(*host)});
    return reply;
}

std::optional<Reply> exists_if(std::optional<bool> is_there) {
    if (!is_there) return std::nullopt;
    return Reply{*is_there ? Code::no_error : Code::no_such_name};
}

}  // namespace

std::optional<Reply> Zone::answer(const Question& question) {
    if (question.error_code != Code::no_error) return Reply{question.error_code};
    Name name = *question.name;
    for (std::string& label : name) label = ascii_lower(label);
    const bool is_inside = name.size() >= domain_.size() &&
                           std::equal(domain_.rbegin(), domain_.rend(), name.rbegin());
    if (!is_inside || question.type == Type::transfer ||
        question.type == Type::incremental_transfer ||
        (question.record_class != internet_class && question.record_class != any_class))
        return Reply{Code::refused};
    name.resize(name.size() - domain_.size());
    auto reply = answer_inside(std::move(name), question.type);
    if (reply && reply->answers.empty())
        reply->authority.push_back({domain_, Type::soa, {}, domain_});
    return reply;
}

// A name that has names below it must exist, because some resolvers query label by label and stop
// at the first NXDOMAIN.
std::optional<Reply> Zone::answer_inside(Name name, Type type) {
    if (name.empty()) {
        if (type != Type::soa && type != Type::any) return Reply{};
        return Reply{Code::no_error, {Record{{}, Type::soa, {}, domain_}}};
    }
    const std::string last = std::move(name.back());
    name.pop_back();
    if (last == "service") return answer_service("default", std::move(name), type);
    if (name.empty())
        return exists_if(last == "addr" || last == "default" ? true
                                                             : directory_.has_services(last));
    if (name.back() == "service") {
        name.pop_back();
        if (name.empty() && last != "default") return exists_if(directory_.has_services(last));
        return answer_service(last, std::move(name), type);
    }
    if (last == "addr" && name.size() == 1) return answer_address(name[0], type);
    return Reply{Code::no_such_name};
}

// `name` is SERVICE, TAG.SERVICE (a tag may contain dots), _SERVICE._tcp or _SERVICE._TAG.
std::optional<Reply> Zone::answer_service(const std::string& space, Name name, Type type) {
    if (name.empty() || (name.size() == 1 && name[0].starts_with('_'))) return Reply{};
    std::string service = name.back();
    std::string tag;
    if (name.size() == 2 && name[0].starts_with('_') && name[1].starts_with('_')) {
        service = name[0].substr(1);
        if (name[1] != "_tcp") tag = name[1].substr(1);
    } else {
        for (std::size_t i = 0; i + 1 < name.size(); ++i) tag += (i == 0 ? "" : ".") + name[i];
    }
    auto instances = directory_.instances(space, service);
    if (!instances) return std::nullopt;
    std::erase_if(*instances, [&](const auto* one) {
        return !tag.empty() && std::ranges::none_of(one->tags(), [&](const std::string& own) {
            return own.size() == tag.size() && ascii_lower(own) == tag;
        });
    });
    if (instances->empty()) return Reply{Code::no_such_name};
    std::erase_if(*instances, [](const auto* one) { return !schema::takes_traffic(*one); });
    std::ranges::shuffle(*instances, random_);
    return type == Type::srv ? locations_of(*instances) : addresses_of(*instances, type);
}

Reply Zone::locations_of(const Directory::Instances& instances) const {
    Reply reply;
    std::set<std::pair<Name, int>> seen;
    std::set<io::Ip> explained;
    for (const auto* const instance : instances) {
        const auto ip = io::Ip::parse(instance->address());
        auto target =
            ip ? Name{address_label(*ip), "addr"} : io::parse_host_name(instance->address());
        if (!target) continue;
        if (ip) target->insert(target->end(), domain_.begin(), domain_.end());
        if (!seen.emplace(*target, instance->port()).second) continue;
        if (ip && explained.insert(*ip).second)
            reply.additional.push_back(address_record(*target, *ip));
        const int weight = std::min(schema::current_weight(*instance), int{UINT16_MAX});
        reply.answers.push_back({{},
                                 Type::srv,
                                 {},
                                 std::move(*target),
                                 static_cast<std::uint16_t>(weight),
                                 static_cast<std::uint16_t>(instance->port())});
    }
    return reply;
}

}  // namespace drover::agent::dns
