@NullMarked
package io.quorate.admin.http;

import org.jspecify.annotations.NullMarked;
