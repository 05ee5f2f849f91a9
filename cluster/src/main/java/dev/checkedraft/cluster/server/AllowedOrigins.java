package dev.checkedraft.cluster.server;

import io.netty.util.NetUtil;
import java.net.URI;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Protects a node from requests by other websites that are open in a browser on this machine. Only pages served by the
 * cluster's nodes are allowed. Both the Origin and the Host header are checked, because with DNS rebinding a site's
 * name resolves to this machine, and its pages send no Origin.
 */
final class AllowedOrigins {
    private static final Pattern PORT = Pattern.compile(":[0-9]*$");

    private final Set<String> origins = new HashSet<>();
    private final Set<String> hosts = new HashSet<>();
    private final boolean isSecure;

    AllowedOrigins(Node.Options options) {
        isSecure = options.tls() != null;
        for (String url : options.urls().values()) {
            origins.add(origin(url));
            origins.add(origin(url.replace("//127.0.0.1:", "//localhost:")));
        }
        options.members().forEach(member -> hosts.add(member.host().toLowerCase(Locale.ROOT)));
    }

    /** The URL's origin as browsers write it: in lower case, without the scheme's default port. */
    private static String origin(String url) {
        URI parts = URI.create(url);
        String site =
                parts.getScheme() + "://" + String.valueOf(parts.getHost()).toLowerCase(Locale.ROOT);
        return parts.getPort() == (parts.getScheme().equals("https") ? 443 : 80) ? site : site + ":" + parts.getPort();
    }

    boolean isOrigin(String origin) {
        return origins.contains(origin);
    }

    /**
     * Whether a request may have this Host header, with or without a port. With TLS, the certificate decides instead.
     */
    boolean isHost(String authority) {
        String host = PORT.matcher(authority).replaceFirst("").toLowerCase(Locale.ROOT);
        return isSecure
                || host.equals("localhost")
                || hosts.contains(host)
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }
}
