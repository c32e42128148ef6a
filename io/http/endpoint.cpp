#include "io/http/endpoint.hpp"

#include <utility>

namespace drover::io {
namespace {

constexpr std::string_view http_scheme = "http://";
constexpr std::string_view https_scheme = "https://";
constexpr std::string_view unix_scheme = "unix://";

}  // namespace

Result<HttpEndpoint> parse_http_endpoint(const std::string& address) {
    HttpEndpoint place;
    if (address.starts_with(unix_scheme)) {
        place.unix_path = address.substr(unix_scheme.size());
        place.host_header = "localhost";
        if (!place.unix_path.empty() && place.unix_path.size() < 108) return place;
        return fail(
            Errc::invalid_argument,
            "address \"" + address + "\": expected unix:///path of less than 108 characters");
    }
    place.encrypted = address.starts_with(https_scheme);
    if (!place.encrypted && !address.starts_with(http_scheme)) {
        return fail(Errc::invalid_argument, "address \"" + address +
                                                "\": expected http://host:port, https://host:port "
                                                "or unix:///path");
    }
    std::string rest = address.substr((place.encrypted ? https_scheme : http_scheme).size());
    while (rest.ends_with('/')) rest.pop_back();
    const bool has_port = rest.rfind(':') != std::string::npos && !rest.ends_with(']');
    Result<HostPort> parts =
        split_address(has_port ? rest : rest + (place.encrypted ? ":443" : ":80"));
    if (!parts) return tl::unexpected<Error>{parts.error()};
    place.tcp = std::move(*parts);
    place.host_header = rest;
    return place;
}

}  // namespace drover::io
