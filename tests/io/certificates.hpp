// A CA for tests that writes the certificates it issues to a temporary directory.
#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "io/disk/durable_file.hpp"
#include "io/runtime/clock.hpp"
#include "io/tls/certificate_authority.hpp"
#include "io/tls/credentials.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::io {

class TestAuthority {
public:
    TestAuthority() {
        authority_ = *make_authority({.subject = {.common_name = "the test's CA"}}, wall_now());
        write("ca.pem", authority_.certificate);
    }
    [[nodiscard]] const KeyPair& pair() const { return authority_; }
    [[nodiscard]] std::string ca_file() const { return path("ca.pem"); }
    [[nodiscard]] std::string path(const std::string& name) const {
        return (directory_.path() / name).string();
    }
    void write(const std::string& name, const std::string& text) const {
        EXPECT_TRUE(write_file_durably(path(name), text)) << name;
    }

    // Writes NAME.pem and NAME-key.pem, valid for NAME, localhost and any names in the spec.
    CredentialFiles issue(const std::string& name, CertificateSpec spec = {},
                          WallTime since = wall_now()) const {
        if (spec.common_name.empty()) spec.common_name = name;
        spec.dns_names.push_back(name);
        spec.dns_names.emplace_back("localhost");
        spec.addresses.emplace_back("127.0.0.1");
        const auto pair = sign_certificate(authority_, spec, since);
        EXPECT_TRUE(pair) << pair.error().message;
        if (!pair) return {};
        write(name + ".pem", pair->certificate);
        write(name + "-key.pem", pair->key);
        return {.ca_file = ca_file(),
                .ca_path = {},
                .certificate = path(name + ".pem"),
                .key = path(name + "-key.pem")};
    }
    [[nodiscard]] std::shared_ptr<Credentials> credentials(const std::string& name) const {
        auto loaded = Credentials::load(issue(name));
        EXPECT_TRUE(loaded) << loaded.error().message;
        return loaded ? std::move(*loaded) : nullptr;
    }

private:
    TemporaryDirectory directory_;
    KeyPair authority_;
};

}  // namespace drover::io
