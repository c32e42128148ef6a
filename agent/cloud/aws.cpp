#include "agent/cloud/aws.hpp"

#include "agent/cloud/metadata.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/schema/json/json_members.hpp"
#include "io/curl/xml_texts.hpp"

namespace drover::agent::cloud {
namespace {

Result<AwsCredentials> credentials_of(const Settings& settings) {
    if (settings.contains("access_key_id"))
        return AwsCredentials{settings.at("access_key_id"),
                              setting(settings, "secret_access_key", ""),
                              setting(settings, "session_token", "")};
    const auto variable = [](const char* name) { return setting({}, "", name); };
    if (variable("AWS_ACCESS_KEY_ID").empty()) return instance_role();
    return AwsCredentials{variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"),
                          variable("AWS_SESSION_TOKEN")};
}

Result<std::string> aws_region_of(const Settings& settings) {
    std::string region =
        setting(settings, "region", "AWS_REGION", setting({}, "", "AWS_DEFAULT_REGION"));
    if (!region.empty()) return region;
    return Metadata::open("aws").and_then(
        [](const Metadata& service) { return service.read("placement/region"); });
}

}  // namespace

Result<AwsCredentials> instance_role() {
    const std::string roles = "iam/security-credentials/";
    const auto text = Metadata::open("aws").and_then([&](const Metadata& service) {
        return service.read(roles).and_then([&](const std::string& role) {
            return service.read(roles + percent_encoded(role, "+=,@"));
        });
    });
    if (!text)
        return fail(text.error().code,
                    "there are no AWS keys, and no instance role: " + text.error().message);
    const schema::JsonValue json = schema::parse_json(*text).value_or(schema::JsonValue{});
    return AwsCredentials{text_member(json, "AccessKeyId"), text_member(json, "SecretAccessKey"),
                          text_member(json, "Token")};
}

Result<io::CurlRequest> aws_request(const Settings& settings, const std::string& service,
                                    std::vector<std::string> headers) {
    const auto region = aws_region_of(settings);
    if (!region)
        return fail(region.error().code,
                    "set region, because the instance does not tell it: " + region.error().message);
    const auto keys = credentials_of(settings);
    if (!keys) return tl::unexpected{keys.error()};
    if (!keys->token.empty()) headers.push_back("X-Amz-Security-Token: " + keys->token);
    std::string url =
        setting(settings, "endpoint", "AWS_ENDPOINT_URL",
                service + "." + *region +
                    (region->starts_with("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com"));
    if (!url.contains("://")) url.insert(0, "https://");
    return io::CurlRequest{.url = url,
                           .timeout = std::chrono::seconds{10},
                           .headers = std::move(headers),
                           .user_password = keys->key_id + ":" + keys->secret,
                           .aws_scope = *region + ":" + service};
}

Result<std::string> call_aws(const Settings& settings, const std::string& service,
                             std::vector<std::string> headers, const std::string& body,
                             const std::atomic<bool>& stopping) {
    return aws_request(settings, service, std::move(headers))
        .and_then([&](io::CurlRequest request) {
            request.body = body;
            return fetch(std::move(request), stopping);
        });
}

// Without MaxResults, EC2 returns all instances at once.
Result<std::vector<std::string>> tagged_instances(const Settings& settings,
                                                  const std::atomic<bool>& stopping) {
    const std::string query = "Action=DescribeInstances&Version=2016-11-15&Filter.1.Name=" +
                              percent_encoded("tag:" + settings.at("tag_key")) +
                              "&Filter.1.Value.1=" + percent_encoded(settings.at("tag_value")) +
                              "&Filter.2.Name=instance-state-name&Filter.2.Value.1=running";
    const std::string& type = settings.at("addr_type");
    const std::string address = type == "private_v4" ? "privateIpAddress"
                                : type == "public_v4"
                                    ? "ipAddress"
                                    : "networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address";
    return call_aws(settings, "ec2", {"Content-Type: application/x-www-form-urlencoded"}, query,
                    stopping)
        .and_then([&](const std::string& xml) {
            return io::xml_texts(
                xml, "DescribeInstancesResponse/reservationSet/item/instancesSet/item/" + address);
        });
}

}  // namespace drover::agent::cloud
