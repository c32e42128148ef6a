// Calls the APIs of AWS. Credentials and the region come from the settings, the environment or the
// instance, in this order.
#pragma once

#include "agent/cloud/requests.hpp"

namespace drover::agent::cloud {

struct AwsCredentials {
    std::string key_id, secret, token;
};

[[nodiscard]] Result<AwsCredentials> instance_role();

// The settings are access_key_id, secret_access_key, session_token, region and endpoint.
[[nodiscard]] Result<io::CurlRequest> aws_request(const Settings& settings,
                                                  const std::string& service,
                                                  std::vector<std::string> headers);
[[nodiscard]] Result<std::string> call_aws(const Settings& settings, const std::string& service,
                                           std::vector<std::string> headers,
                                           const std::string& body,
                                           const std::atomic<bool>& stopping = false);

// Returns the addresses of the running instances with a tag. The settings also have tag_key,
// tag_value and addr_type.
[[nodiscard]] Result<std::vector<std::string>> tagged_instances(const Settings& settings,
                                                                const std::atomic<bool>& stopping);

}  // namespace drover::agent::cloud
