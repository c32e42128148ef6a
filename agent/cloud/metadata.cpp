#include "agent/cloud/metadata.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/consul_vault/json.hpp"

namespace drover::agent::cloud {
namespace {

using consul_vault::items_of;
using consul_vault::Json;
using consul_vault::member;
using consul_vault::members_of;
using consul_vault::text_in;

constexpr Duration metadata_timeout = std::chrono::seconds{2};
constexpr std::size_t attribute_bytes_max = 1024, attributes_max = 512;
constexpr std::size_t json_bytes_max = std::size_t{32} << 20;

class PlatformReader {
public:
    PlatformReader(std::string cloud, Metadata service)
        : cloud_{std::move(cloud)}, service_{std::move(service)} {}

    Result<Settings> read() {
        cloud_ == "aws" ? read_aws() : cloud_ == "gce" ? read_gce() : read_azure();
        if (status_ && found_.empty())
            return fail(Errc::not_found, "the metadata service is not that of " + cloud_);
        return status_.map([&] { return found_; });
    }

private:
    std::string get(const std::string& path) {
        const auto text = status_.and_then([&] { return service_.read(path); });
        if (!text && text.error().code != Errc::not_found) status_ = tl::unexpected{text.error()};
        return text.value_or("");
    }

    Json get_json(const std::string& path) {
        return schema::parse_json(get(path), {.memory_bytes = json_bytes_max}).value_or(Json{});
    }

    // A name that begins with "unique." passes that prefix on to the attribute.
    void add(std::string_view name, const std::string& value, const std::string& group = "") {
        const std::string unique = name.starts_with("unique.") ? "unique." : "";
        if (value.empty() || found_.size() >= attributes_max) return;
        found_[unique + "platform." + cloud_ + "." +
               clean_text(group + std::string{name.substr(unique.size())}, attribute_bytes_max)] =
            clean_text(value, attribute_bytes_max);
    }

    static std::string last_part(const std::string& path) {
        return path.substr(path.rfind('/') + 1);
    }

    void read_aws() {
        for (const char* key : {"ami-id", "instance-type", "instance-life-cycle"})
            add(key, get(key));
        add("placement.availability-zone", get("placement/availability-zone"));
        for (const std::string key : {"instance-id", "hostname", "mac", "local-hostname",
                                      "local-ipv4", "public-hostname", "public-ipv4"})
            add("unique." + key, get(key));
        const std::string mac = get("mac");
        if (mac.empty()) return;
        const std::string addresses = get("network/interfaces/macs/" + mac + "/ipv6s");
        add("unique.public-ipv6", addresses.substr(0, addresses.find('\n')));
    }

    void read_gce() {
        for (const char* key : {"machine-type", "zone", "cpu-platform"})
            add(key, last_part(get(key)));
        for (const std::string key : {"id", "hostname"}) add("unique." + key, get(key));
        for (const std::string key : {"automatic-restart", "on-host-maintenance", "preemptible"})
            add(key, get("scheduling/" + key), "scheduling.");
        for (const Json all = get_json("network-interfaces/?recursive=true");
             const Json& one : items_of(all)) {
            const std::string name = last_part(text_in(one, "network"));
            add(name, "true", "network.");
            add("unique." + name + ".ip", text_in(one, "ip"), "network.");
            for (int i = 0; const Json& access : items_of(member(one, "accessConfigs")))
                add("unique." + name + ".external-ip." + std::to_string(i++),
                    text_in(access, "externalIp"), "network.");
        }
        for (const Json all = get_json("tags"); const Json& tag : items_of(all)) {
            if (tag.text() != nullptr) add(*tag.text(), "true", "tag.");
        }
        for (const Json all = get_json("attributes/?recursive=true");
             const auto& [key, value] : members_of(all)) {
            if (value.text() != nullptr) add(key, *value.text(), "attr.");
        }
    }

    static Json first_of(const Json& list) {
        return items_of(list).empty() ? Json{} : items_of(list).front();
    }

    // The service allows five requests a second, so one request reads the whole document.
    void read_azure() {
        const Json instance = get_json("?api-version=2019-06-04&format=json");
        const Json& compute = member(instance, "compute");
        for (const auto& [key, field] : {std::pair{"location", "location"},
                                         {"zone", "zone"},
                                         {"vm-size", "vmSize"},
                                         {"resource-group", "resourceGroupName"},
                                         {"scale-set", "vmScaleSetName"},
                                         {"unique.id", "vmId"},
                                         {"unique.name", "name"}})
            add(key, text_in(compute, field));
        const Json device = first_of(member(member(instance, "network"), "interface"));
        add("unique.mac", text_in(device, "macAddress"));
        for (const std::string family : {"ipv4", "ipv6"}) {
            const Json address = first_of(member(member(device, family), "ipAddress"));
            add("unique.local-" + family, text_in(address, "privateIpAddress"));
            add("unique.public-" + family, text_in(address, "publicIpAddress"));
        }
        for (const Json& tag : items_of(member(compute, "tagsList")))
            add(text_in(tag, "name"), text_in(tag, "value"), "tag.");
    }

    std::string cloud_;
    Metadata service_;
    Settings found_;
    Result<void> status_;
};

std::string metadata_url(const char* variable, const std::string& path) {
    return std::string{
               trimmed_right(setting({}, "", variable, "http://169.254.169.254" + path), "/")} +
           "/";
}

}  // namespace

Result<Metadata> Metadata::open(const std::string& cloud) {
    Metadata service;
    if (cloud == "gce") {
        service.url_ = metadata_url("GCE_ENV_URL", "/computeMetadata/v1/instance");
        service.headers_ = {"Metadata-Flavor: Google"};
        return service;
    }
    if (cloud == "azure") {
        service.url_ = metadata_url("AZURE_ENV_URL", "/metadata/instance");
        service.url_.pop_back();  // only a query follows
        service.headers_ = {"Metadata: true"};
        return service;
    }
    if (setting({}, "", "AWS_EC2_METADATA_DISABLED") == "true")
        return fail(Errc::unsupported, "AWS_EC2_METADATA_DISABLED is set");
    const std::string url = metadata_url("AWS_EC2_METADATA_SERVICE_ENDPOINT", "") + "latest/";
    // Without a token, version 1 of the service may still answer.
    const auto token = fetch({.url = url + "api/token",
                              .timeout = metadata_timeout,
                              .headers = {"X-aws-ec2-metadata-token-ttl-seconds: 60"},
                              .body = "",
                              .method = "PUT",
                              .uses_proxy = false});
    if (token) service.headers_ = {"X-aws-ec2-metadata-token: " + *token};
    service.url_ = url + "meta-data/";
    return service;
}

Result<std::string> Metadata::read(const std::string& path) const {
    return fetch({.url = url_ + path,
                  .timeout = metadata_timeout,
                  .headers = headers_,
                  .uses_proxy = false})
        .map([](const std::string& text) { return std::string{trimmed(text)}; });
}

Result<Settings> platform_attributes(const std::string& cloud) {
    return Metadata::open(cloud).and_then(
        [&](const Metadata& service) { return PlatformReader{cloud, service}.read(); });
}

}  // namespace drover::agent::cloud
